import { groupId } from '../../../lib/core/base/ids.js';
import { causeResource } from '../../../lib/core/problem/cause.js';
import { findingByName } from '../../../lib/core/problem/lasting-problems.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import type { SsmNodeBackend } from '../../../lib/local/ssm/commands.js';
import type { SimulatedWorld } from '../runner/world.js';

export const ID = 'store';

export const RULES = {
  'only copy': 'Holdfast never terminates the only copy of the newest data',
  leader: 'Holdfast never terminates the leader',
  leaderless:
    'without a leader, Holdfast terminates only a named member that keeps its volumes or is stopped',
  'empty member':
    'an empty member is admitted only while another member leads, so that it cannot become the leader',
  keep: 'a voluntary termination leaves `Keep` members that have caught up',
  copy: 'a member is not replaced for a slow copy',
  'lost writes':
    'no acknowledged write is lost, and no second cluster is founded, unless a user recovers or replication is asynchronous',
  'stale leader': 'a promoted replica that was known to be behind is a lost quorum',
  'stale start':
    'a stale member waits, and `status` says so, until a current member leads or has been alone for five minutes',
  'bad data': '`status` names a volume on which successors fail, and no other',
  restore: 'a restored cluster has the data of its snapshot',
  handover: 'a rollout hands the leadership over once',
  repair: 'the group converges once its faults have ended, and needs a recovery only if its data is lost',
  general: 'the rules of the main simulation hold, except that of the majority',
} as const;

export type Rule = keyof typeof RULES;

export class Violation extends Error {
  readonly rule: Rule;
  constructor(rule: Rule, message: string) {
    super(message);
    this.rule = rule;
  }
}

/** What the story has done, which the rules depend on. */
export interface Facts {
  readonly hasVolumes: boolean;
  readonly isAsynchronous: boolean;
  keep: number;
  /** The time of the last fault since the group converged. */
  faultAt?: number | undefined;
  readonly terminatedByOthers: Set<string>;
  readonly named: Set<string>;
  readonly damaged: Set<string>;
  /** A restore counts as one. */
  recoveries: number;
}

/** From a health check to the termination that it permits. A fault in between cannot be known. */
const BLIND_MS = 30_000;

/** @returns `look`, to call after each event. It compares the model's data with the terminations and admissions since the last call. */
export const witnessLeader = (world: SimulatedWorld, { replication }: SimulatedMachines, facts: Facts) => {
  const { clock, cloud } = world;
  const isLive = (id: string) =>
    !['shutting-down', 'terminated', undefined].includes(cloud.ec2.instance(id)?.state);
  let live: readonly string[] = [];
  let leader: string | undefined;
  let ledAt = Number.NEGATIVE_INFINITY;
  let admittedAlone: string | undefined;
  const checks = { terminations: 0 };

  const watchNodes = (nodes: SsmNodeBackend): SsmNodeBackend => ({
    managed: nodes.managed,
    runOnNode: (id, document, parameters, delivery) => {
      const isLeaderless = leader === undefined && clock.now() > ledAt + BLIND_MS;
      // With a subject, the command releases a member with data, and starts no empty one.
      if (parameters.Action?.[0] === 'Admit' && !parameters.Subjects?.[0] && isLeaderless) admittedAlone = id;
      return nodes.runOnNode(id, document, parameters, delivery);
    },
  });

  const terminated = (id: string) => {
    const { [id]: own, ...others } = replication.replicas();
    const set = replication.sets().at(-1);
    if (own === undefined || set?.id !== own.set) return;
    if (facts.faultAt !== undefined && clock.now() < facts.faultAt + BLIND_MS) return;
    checks.terminations += 1;
    const rest = Object.entries(others).filter(([other, it]) => it.set === set.id && isLive(other));
    // A leader beside silent members is not confirmed, so a user may replace it on its volumes.
    const isOnVolumes = facts.hasVolumes && facts.named.has(id) && facts.faultAt !== undefined;
    if (leader === id && !isOnVolumes) throw new Violation('leader', `${id} was terminated as the leader`);
    if (!facts.hasVolumes && own.position > Math.max(0, ...rest.map(([, { position }]) => position)))
      throw new Violation('only copy', `${id} was terminated with the newest data`);
    if (leader === undefined && !isOnVolumes)
      throw new Violation('leaderless', `${id} was terminated while no member led`);
    if (facts.faultAt !== undefined) return;
    if (own.position === 0) throw new Violation('copy', `${id} was terminated during its copy`);
    const { length } = rest.filter(([, { position }]) => position === set.position);
    if (length < facts.keep) throw new Violation('keep', `${id} was terminated, and ${length} are left`);
  };

  const look = (): void => {
    // `quorum` counts a majority. The others do not know that a recovery leaves out replicas that still follow.
    const unfit = facts.recoveries === 0 ? ['quorum'] : ['quorum', 'cause', 'budget'];
    // No budget applies to a replacement on volumes while no leader is confirmed, which leaves no member healthy.
    const isExempt = (message: string) =>
      facts.hasVolumes && message.includes('named by a user, to be replaced; 0 healthy');
    const general = world.violations.find(
      ({ rule, message }) => !unfit.includes(rule) && !(rule === 'budget' && isExempt(message)),
    );
    if (general) throw new Violation('general', `${general.rule}: ${general.message}`);
    const { status = {} } = world.planes.one.table.groups.get(groupId(ID)) ?? {};
    const suspect = findingByName(status, 'volume suspect');
    if (suspect && !facts.damaged.has(causeResource(suspect.cause) ?? ''))
      throw new Violation('bad data', suspect.why);
    if (admittedAlone)
      throw new Violation('empty member', `${admittedAlone} was admitted while no member led`);
    for (const id of live) if (!isLive(id) && !facts.terminatedByOthers.has(id)) terminated(id);
    const sets = replication.sets();
    const losses =
      sets.length - 1 + (facts.isAsynchronous ? 0 : sets.reduce((sum, set) => sum + set.losses, 0));
    if (losses > facts.recoveries) throw new Violation('lost writes', JSON.stringify(sets));
    live = Object.keys(replication.replicas()).filter(isLive);
    if (leader !== undefined) ledAt = clock.now();
    leader = sets.at(-1)?.leader;
  };
  return { look, checks, watchNodes };
};
