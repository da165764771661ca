import { expect, it, onTestFinished } from 'vitest';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';
import { fetchCertificate } from './clients.js';
import { clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import type { Subject } from './machine-events.js';
import { nodeProfile } from './node-profile.js';
import { softwareImageWith } from './test-image.js';

/** Replaces the only member of a cluster in the way that its plan names, without `AllowQuorumLoss`. */
export const clusterOfOne = (
  { title, prepare, enabled, way, programs }: Subject,
  how: 'a surge' | 'three members',
): void =>
  describeOnNodes(
    `a cluster of one: ${title}`,
    () => {
      it(`keeps its data through a replacement by ${how}`, async () => {
        const { store, base = softwareImageWith(), ...options } = prepare();
        const image = { ...base, layers: [...base.layers, enabled] };
        const cluster = await clusterInUse(store, title, { image, ...options });
        onTestFinished(cluster.stop);
        const { world, addresses } = cluster;
        const declare = async (at: readonly string[], InstanceType = 't3.small') => {
          const rest = {
            plugin: store.flavor,
            flavor: store.properties,
            run: { InstanceType, ...nodeProfile(ID, store.role ?? 'member') },
            properties: {
              Repair: { Grace: '15m' },
              Updating: { HealthTimeout: '15m', MaxSurge: Number(how === 'a surge') },
            },
          };
          await world.commit(how === 'a surge' ? cattle(ID, 1, rest) : pets(ID, at, rest), { Confirm: true });
          await world.settle(ID, 300);
        };
        const running = () => world.members(ID).map(({ privateIp = '' }) => privateIp);

        await declare(addresses.slice(0, 1));
        const founder = world.members(ID)[0]?.id ?? '';
        if (way === 'encrypted') await fetchCertificate(world, cluster.client, ID);
        await cluster.setUp(founder);
        await cluster.underWrites(way, async () => {}, running());

        if (how === 'a surge') await declare([], 't3.medium');
        else {
          await declare(addresses);
          // The founder leads, so this shrink needs a handover too.
          await cluster.underWrites(way, () => declare(addresses.slice(2)), addresses.slice(2));
        }

        expect(world.members(ID).map(({ id }) => id)).not.toContain(founder);
        await cluster.underWrites(way, async () => {}, running());
        expect((await world.events(ID)).map(({ event }) => event)).not.toContain('cluster.quorum-lost');
      });
    },
    programs,
  );
