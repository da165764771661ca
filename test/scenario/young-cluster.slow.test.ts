/** A cluster whose volumes still count as blank (docs/internals/protocol/clusters.md#boots-and-restarts). */

import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { ID } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { etcd, found, galera, isUp, OUTAGE, terminate } from '../support/scenario/scenario-outage.js';
import { PET_ADDRESSES } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const clusters = (world: World) => world.software().clusters();
const voters = (world: World) =>
  clusters(world).flatMap(({ members }) => members.filter((it) => it.votes && it.reachable));

/** Commits three members, and terminates all hosts this long after the third has joined. */
const loseAllHosts = async (world: World, spec: SpecDocument, seconds: number) => {
  await world.commit(spec);
  await world.until('three voters', () => voters(world).length === 3);
  await world.advance(seconds);
  expect((await world.view(ID)).Converged).toBe(false);
  for (const id of idsOf(world, ID)) world.software().kill(id);
  terminate(world);
};

describe('a cluster that loses all hosts before their first health check', () => {
  for (const [name, spec, seconds] of [
    ['etcd', etcd(), 0],
    ['etcd', etcd(), 20],
    ['Galera', galera(), 0],
  ] as const)
    scenario(
      `returns on its volumes if its group is new: ${name} after ${seconds} s`,
      async (world) => {
        await loseAllHosts(world, spec, seconds);
        const founded = clusters(world).map(({ id }) => id);
        await world.until('the whole cluster', () => voters(world).length === 3 && isUp(world), 480);
        expect(clusters(world).map(({ id }) => id)).toEqual(founded);
        await world.settle(ID);
      },
      OUTAGE,
    );

  scenario(
    'launches no blank member if its group has converged before, because that member could found another cluster',
    async (world) => {
      await found(world, etcd({ addresses: PET_ADDRESSES.slice(0, 1) }));
      await loseAllHosts(world, etcd(), 0);
      await world.advance(480);
      expect(world.members(ID).map(({ privateIp }) => privateIp)).toEqual(PET_ADDRESSES.slice(0, 1));
    },
    OUTAGE,
  );
});
