import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { scenario } from '../../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn, leaderIn } from '../../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

const MEMBERS: readonly { readonly software: string; readonly group: SpecDocument }[] = [
  {
    software: 'swarm',
    group: cattle('members', 3, { plugin: 'swarm/manager', flavor: { Cluster: 'demo' } }),
  },
  { software: 'etcd', group: pets('members', PET_ADDRESSES, { plugin: 'etcd' }) },
  { software: 'zookeeper', group: pets('members', PET_ADDRESSES, { plugin: 'zookeeper' }) },
  {
    software: 'kubernetes',
    group: cattle('members', 3, {
      plugin: 'kubernetes/manager',
      flavor: { Cluster: 'demo', Endpoint: 'kube.example.com:6443' },
    }),
  },
];

/** From the end of the instance until its cluster is whole again, boot and join included. */
const MOST_SECONDS = 180;

/** What decides by majority must not stay one short: the next loss may be the quorum. */
export const lostMemberScenarios = () =>
  describe('a member whose instance was terminated', () => {
    for (const { software, group } of MEMBERS) {
      scenario(
        `it is removed from the member list of its ${software} cluster, and replaced`,
        async (world) => {
          await world.commit(group);
          await world.settle('members');
          const [lost = '', ...others] = idsOf(world, 'members');
          world.others.terminate(lost);
          const isWhole = () => {
            const now = idsOf(world, 'members');
            const listed = instancesIn(clusterOf(world, software));
            return now.length === 3 && !now.includes(lost) && listed.join() === now.join();
          };
          await world.until('its cluster is whole', isWhole, MOST_SECONDS);
          await world.settle('members');
          expect(idsOf(world, 'members')).toEqual(expect.arrayContaining(others));
        },
        { models: true, alone: true },
      );
    }

    scenario.slow(
      'it leaves the member list before its successor joins, even when it was the leader',
      async (world) => {
        await world.commit(cattle('members', 3, { plugin: 'swarm/manager', flavor: { Cluster: 'demo' } }));
        await world.settle('members');
        const lost = leaderIn(clusterOf(world, 'swarm'));
        world.others.terminate(lost);
        const longest = () => clusterOf(world, 'swarm').members.length;
        for (let second = 0; second < 60; second += 1) {
          await world.advance(1);
          expect(longest()).toBeLessThanOrEqual(3);
        }
        await world.settle('members');
        expect(instancesIn(clusterOf(world, 'swarm'))).toEqual(idsOf(world, 'members'));
      },
      { models: true, alone: true },
    );
  });
