import { expect } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { launchClient, type Way } from './clients.js';
import { nodeProfile } from './node-profile.js';
import { type RealWorldOptions, startRealWorld } from './real-world.js';
import { ADDRESSES, ID, type Store } from './software.js';

export { ADDRESSES, ID };

interface Declared {
  readonly InstanceType?: string;
  readonly disks?: boolean;
  readonly BeforeServices?: boolean;
  readonly flavor?: Readonly<Record<string, Json>>;
  readonly properties?: Readonly<Record<string, Json>>;
}

export type ClusterInUse = Awaited<ReturnType<typeof clusterInUse>>;

/** A world with a client, for a group of this software. */
export const clusterInUse = async (software: Store, title: string, options: RealWorldOptions = {}) => {
  const { addresses = ADDRESSES, role = 'member', ports = [] } = software;
  // Nothing fails here that only a sweep would notice.
  const world = await startRealWorld({
    sweepMs: 60_000,
    ...options,
    ports: [...ports, ...(options.ports ?? [])],
  });
  const client = await launchClient(world, ID);
  const seen: string[] = [];
  let writers = 0;

  const on = async (machine: string, script: string, timeoutMs = 120_000) => {
    const { exitCode, stdout, stderr } = await world.exec(machine, script, timeoutMs);
    if (exitCode !== 0) throw new Error(`${script.slice(0, 200)}: ${exitCode} ${stdout} ${stderr}`);
    return stdout.trim();
  };
  const outside = (script: string, timeoutMs?: number) => on(client, script, timeoutMs);
  /** The lines that a script prints; none when it is not let in. */
  const lines = async (script: string) =>
    (await world.exec(client, script, 60_000)).stdout.split('\n').filter(Boolean);
  const acknowledged = () => lines('cat /srv/acknowledged');
  const expectNothingLost = async (way: Way, at: readonly string[] = addresses) => {
    let stored = new Set<string>();
    await world.until(
      'a read',
      async () => {
        stored = new Set(await lines(software.keys(at, way)));
        return stored.size > 0;
      },
      30,
    );
    expect((await acknowledged()).filter((n) => !stored.has(n))).toEqual([]);
  };

  return {
    world,
    client,
    addresses,
    seen,
    on,
    outside,
    lines,
    expectNothingLost,
    idAt: (address: string) => world.members(ID).find(({ privateIp }) => privateIp === address)?.id ?? '',
    setUp: (member: string) =>
      world.until(
        'it is set up',
        async () => (await world.exec(member, software.setUp, 60_000)).exitCode === 0,
        60,
      ),
    /** Commits, and waits until no instance of before is left and all are healthy. */
    declare: async (
      what: string,
      { InstanceType = 't3.small', disks, flavor, properties, ...early }: Declared,
    ) => {
      const before = world.members(ID).map(({ id }) => id);
      await world.commit(
        pets(ID, addresses, {
          plugin: software.flavor,
          flavor: { ...software.properties, ...flavor },
          run: { InstanceType, ...nodeProfile(ID, role) },
          instance: disks
            ? {
                Volumes: {
                  data: { Mount: software.mount, ...early, Ebs: { VolumeSize: 2, Encrypted: true } },
                },
              }
            : {},
          properties: { Repair: { Grace: '5m' }, Updating: { HealthTimeout: '5m' }, ...properties },
        }),
      );
      seen.push(`${what}: ${(await world.settle(ID, 300)).toFixed(1)} s`);
      expect(world.members(ID).filter(({ id }) => before.includes(id))).toEqual([]);
    },
    /** A client writes to these members before, while and after this is done; they have all that was ever acknowledged. */
    underWrites: async (way: Way, act: () => Promise<unknown>, at: readonly string[] = addresses) => {
      const wroteMore = async () => {
        const { length } = await acknowledged();
        await world.until('a write', async () => (await acknowledged()).length > length, 60);
      };
      writers += 1;
      await outside(`rm -f /srv/stop
        (flock 9; n=${writers}000000; until [ -e /srv/stop ]; do ${software.write(at, way)}
        sleep 0.5; done) 9>/srv/writing </dev/null >>/srv/acknowledged 2>/dev/null &`);
      try {
        await wroteMore();
        await act();
        await wroteMore();
      } finally {
        await outside('touch /srv/stop; flock /srv/writing true');
      }
      await expectNothingLost(way, at);
    },
    stop: async () => {
      seen.push(`writes acknowledged: ${(await acknowledged()).length}`);
      process.stderr.write(`${title}\n  ${seen.join('\n  ')}\n`);
      await world.stop();
      expect([world.problems, world.denials]).toEqual([[], []]);
    },
  };
};
