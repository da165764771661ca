import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';

export const RULES = {
  'last copy': "Holdfast never terminates the last copy of a cluster's data, unless a user allowed that loss",
  'founded once': 'no member that is launched after the loss of the parameters founds a cluster',
  'one cluster': 'a recovery leaves one cluster that accepts writes, once its members answer',
  told: '`status` reports the incident, and its first step loses no data',
  returns: 'the steps of `status` bring the cluster back',
} as const;

export type Rule = keyof typeof RULES;

export class Violation extends Error {
  readonly rule: Rule;
  constructor(rule: Rule, message: string) {
    super(message);
    this.rule = rule;
  }
}

/** Follows the copies of one cluster's data. It reads EC2 and the software on the instances, and nothing that Holdfast stores. */
export const witnessCopies = (cloud: LocalCloud, models: SimulatedMachines, isOnVolumes: boolean) => {
  let followed = 0;
  let holders = new Set<string>();
  const givenUp = new Set<string>();
  const cluster = () => models.clusters()[followed];
  const exists = (id: string) =>
    !['shutting-down', 'terminated'].includes(cloud.ec2.instance(id)?.state ?? 'terminated');
  return {
    cluster,
    /** A user terminates or names the instance. */
    allowLoss: (id: string) => void givenUp.add(id),
    /** A user's recovery has moved the data to the newest cluster. */
    followRecovery: () => {
      followed = models.clusters().length - 1;
      holders = new Set();
    },
    /** @throws {Violation} */
    check: (): void => {
      for (const { instance, votes, reachable } of cluster()?.members ?? [])
        if (votes && reachable && exists(instance)) holders.add(instance);
      const lost = [...holders].filter((id) => !exists(id));
      for (const id of lost) holders.delete(id);
      const unasked = lost.filter((id) => !givenUp.has(id));
      const hasCopy = isOnVolumes ? cloud.ec2.volumes().length > 0 : holders.size > 0;
      if (!hasCopy && unasked.length > 0) throw new Violation('last copy', `it was on ${unasked.join(', ')}`);
    },
  };
};
