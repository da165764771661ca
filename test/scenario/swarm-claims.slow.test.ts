import { describe, expect } from 'vitest';
import type { NodeCommandResult } from '../../lib/local/ssm/agent.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'managers';
const OPTIONS = { models: true, alone: true } as const;
const flavor = { Cluster: 'shop' };

/** Starts a swarm, and from then on passes each script's result through `edit`. */
const swarm = async (
  world: World,
  edit: (result: NodeCommandResult, document: string) => NodeCommandResult,
) => {
  await world.commit(cattle(ID, 3, { plugin: 'swarm/manager', flavor }));
  await world.settle(ID);
  const { managed, runOnNode } = world.software();
  world.cloud.ssm.useNodes({
    managed,
    runOnNode: async (...call) => edit(await runOnNode(...call), call[1]),
  });
};

describe('a swarm', () => {
  scenario(
    'that is at rest gets its nodes bound after a freeze, also if the first attempt fails',
    async (world) => {
      let attempts = 0;
      await swarm(world, (result, document) => {
        if (document === 'swarm-bind') return { ...result, exitCode: ++attempts < 2 ? 1 : 0 };
        return { ...result, stderr: attempts < 2 ? 'holdfast: unbound\n' : '' };
      });
      await world.api('Group.Freeze', { ID, Reason: 'test', For: '5m' });
      await world.advance(240);
      expect(attempts).toBe(0);
      await world.advance(360);
      expect(attempts).toBe(2);
    },
    OPTIONS,
  );

  scenario(
    "replaces a terminated manager although a worker has that manager's ID",
    async (world) => {
      let lost = '-';
      await swarm(world, (result) => ({
        ...result,
        stdout: result.stdout.replace(
          /^end (\d+)/m,
          (_, count) => `node ${'n'.repeat(25)} ${lost} worker ready active -\nend ${Number(count) + 1}`,
        ),
      }));
      const before = idsOf(world, ID);
      [lost = ''] = before;
      world.others.terminate(lost);
      // For the second launch, the worker is the only node with that ID.
      await world.until('a successor', () => idsOf(world, ID).length === 3, 300);
      world.others.terminate(idsOf(world, ID).find((id) => !before.includes(id)) ?? '');
      await world.until('another successor', () => idsOf(world, ID).length === 3, 240);
    },
    OPTIONS,
  );
});
