import type { Json } from '../../lib/core/base/json.js';
import type { SimulatedMachines } from '../../lib/local/models/index.js';
import type { SsmNodeBackend } from '../../lib/local/ssm/commands.js';
import { COMMANDS } from './cluster-commands.js';
import { pets, spreadCattle } from './scenario/scenario-specs.js';

type Keys = Readonly<Record<string, Json>>;

export interface LeaderGroup {
  /** The last numbers of its addresses. @default [31, 32, 33] */
  readonly places?: readonly number[];
  readonly volumes?: boolean;
  /** Consecutive places are in different zones. */
  readonly isSpread?: boolean;
  readonly flavor?: Keys;
  readonly instance?: Keys;
  readonly run?: Keys;
  readonly properties?: Keys;
}

const spreadPets: typeof pets = (id, LogicalIDs, more = {}) => {
  const Flavor = { Plugin: 'cluster', Properties: { ...more.flavor } };
  return spreadCattle(id, 0, {
    ...more,
    properties: { Allocation: { LogicalIDs }, Flavor, ...more.properties },
  });
};

export const leaderGroup = (id: string, { places = [31, 32, 33], volumes, ...more }: LeaderGroup = {}) =>
  (more.isSpread ? spreadPets : pets)(
    id,
    places.map((place) => `10.0.${more.isSpread ? 1 + ((place - 1) % 3) : 1}.${place}`),
    {
      plugin: 'cluster',
      run: more.run ?? {},
      flavor: { ...COMMANDS, Quorum: 'leader', Stop: 'stop', Recover: 'recover', ...more.flavor },
      instance: {
        ...(volumes && { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } } }),
        ...more.instance,
      },
      properties: { Repair: { Grace: '2m' }, ...more.properties },
    },
  );

/** The models, except that a command `exit N` does only that, and `rewrite` may change what `Members` prints on an instance. */
export const scriptedNodes = (
  models: SimulatedMachines,
  rewrite: (instance: string, stdout: string) => string = (_, stdout) => stdout,
): SsmNodeBackend => ({
  managed: models.managed,
  runOnNode: async (id, document, parameters, delivery) => {
    const text = Buffer.from(parameters.Text?.[0] ?? '', 'base64').toString();
    if (text.startsWith('exit ') && delivery.arrived())
      return { exitCode: Number(text.slice(5)), stdout: '', stderr: '' };
    const result = await models.runOnNode(id, document, parameters, delivery);
    return { ...result, stdout: rewrite(id, result.stdout) };
  },
});

/** The output of a member that takes itself for the leader of a cluster of one. */
export const leadingAlone = (stdout: string, Address: string): string => {
  const Members = [{ Name: Address, Address, Votes: true, Healthy: true, Leader: true }];
  return stdout.replace(/^output .*/m, `output ${JSON.stringify({ Quorum: true, Members })}`);
};
