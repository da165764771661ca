import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect } from 'vitest';
import { parse } from 'yaml';
import type { ImageLayer } from '../../../lib/local/real/guest-image.js';
import { DISABLE_SERVICES_LAYER } from '../../../lib/local/real/own-image.js';
import { BACKUPS } from '../../support/iam/node-policy.js';
import { launchClient } from './clients.js';
import { type RealWorld, type RealWorldOptions, startRealWorld } from './real-world.js';
import type { Port } from './security-groups.js';

/** Software that an example runs with `Quorum: leader`. Its scripts run on a client, and find the leader among `$members`. */
export interface LeaderExample {
  /** The name of the document in `examples`, and of its group with a leader. */
  readonly name: string;
  readonly packages: readonly string[];
  readonly ports: readonly Port[];
  /** More layers of its image. */
  readonly layers?: readonly ImageLayer[];
  /** A user's changes to the document's text. */
  readonly edit?: (text: string) => string;
  readonly world?: RealWorldOptions;
  /** Runs on the leader, before any client comes. */
  readonly setUp: string;
  /** Runs on the leader just before it is cut off, and writes as much as a busy hour would. */
  readonly load?: string;
  /** Stores `$n`, and succeeds only if that is acknowledged. */
  readonly write: string;
  /** Prints the stored numbers, a line each. */
  readonly keys: string;
}

/** What a client saw while an operation ran. */
export interface Written {
  readonly lost: number;
  /** The longest time between two acknowledged writes. */
  readonly gapSeconds: number;
}

const JQ: ImageLayer = { name: 'jq', packages: ['jq'] };
const FOURTH = '10.0.1.99';

/** Commits the example's document for a suite, and returns operations that each run under a writer. */
export function leaderCluster(example: LeaderExample) {
  const { name: ID } = example;
  const text = readFileSync(new URL(`../../../examples/${ID}.yaml`, import.meta.url), 'utf8');
  const { groups } = parse(example.edit?.(text) ?? text);
  const { Allocation, Instance } = groups[ID].Properties;
  const first: readonly string[] = Allocation.LogicalIDs;
  let world: RealWorld;
  let client = '';
  let writers = 0;
  let kept: ReadonlySet<string> = new Set();

  const on = async (machine: string, script: string) => {
    const { exitCode, stdout, stderr } = await world.exec(machine, script, 120_000);
    if (exitCode !== 0) throw new Error(`${script.slice(0, 200)}: ${exitCode} ${stdout} ${stderr}`);
    return stdout.trim();
  };
  const prelude = `members='${[...first, FOURTH].join(' ')}'`;
  const lines = async (script: string) =>
    (await world.exec(client, `${prelude}\n${script}`, 60_000)).stdout.split('\n').filter(Boolean);
  // The example's `Duration` would add three idle minutes for each member of a rollout.
  const commit = (id: string) =>
    world.commit({ ID: id, Properties: { ...groups[id].Properties, Updating: {} } }, { Confirm: true });
  const ids = (group = ID) => world.members(group).map(({ id }) => id);
  const health = () => world.api('Flavor.Healthy', { ID });

  /** Waits until the group has converged, and a new check finds all members healthy. @returns the leader. */
  const settled = async (): Promise<string> => {
    let leader = '';
    await world.settle(ID, 300);
    const isWhole = async () => {
      const { Instances } = await health();
      leader = Instances.find(({ Reason }) => Reason === 'leader')?.ID ?? '';
      return Instances.filter(({ Health }) => Health === 'healthy').length === Allocation.LogicalIDs.length;
    };
    await world.until('all members are healthy', isWhole, 120);
    return leader;
  };

  const underWrites = async (what: string, act: (leader: string) => Promise<unknown>): Promise<Written> => {
    const leader = await settled();
    const acknowledged = () => lines('cat /srv/acknowledged');
    const wroteMore = async () => {
      const { length } = await acknowledged();
      await world.until('a write', async () => (await acknowledged()).length > length, 60);
    };
    writers += 1;
    await on(
      client,
      `${prelude}; rm -f /srv/stop
      (flock 9; n=${writers}000000; until [ -e /srv/stop ]; do n=$((n + 1))
        if { ${example.write}
        } >/dev/null; then echo "$n $EPOCHREALTIME"; fi
      sleep 0.3; done) 9>/srv/writing </dev/null >/srv/acknowledged 2>/dev/null &`,
    );
    try {
      await wroteMore();
      await act(leader);
      await settled();
      await wroteMore();
    } finally {
      await on(client, 'touch /srv/stop; flock /srv/writing true');
    }
    let stored = new Set<string>();
    const isRead = async () => {
      stored = new Set(await lines(example.keys));
      return stored.size > 0;
    };
    await world.until('a read', isRead, 30);
    const writes = (await acknowledged()).map((line) => line.split(' '));
    const times = writes.map(([, at]) => Number(at));
    const gapSeconds = Math.max(...times.map((at, index) => at - (times[index - 1] ?? at)));
    // Writes of earlier operations that were there must still be there.
    const lost = [...kept, ...writes.map(([n = '']) => n)].filter((n) => !stored.has(n)).length;
    kept = stored;
    process.stderr.write(
      `${ID}, ${what}: lost ${lost} of ${writes.length} writes, longest gap ${gapSeconds.toFixed(1)} s\n`,
    );
    return { lost, gapSeconds };
  };

  const lose = async (lost: readonly string[]) => {
    await Promise.all(lost.map(world.kill));
    for (const id of lost) world.terminate(id);
    await world.until('the loss is noticed', async () => !(await world.view(ID)).Converged, 30);
  };
  const declare = (addresses: readonly string[]) => {
    Allocation.LogicalIDs = addresses;
    return commit(ID);
  };

  beforeAll(async () => {
    const layers = [
      JQ,
      { name: ID, packages: example.packages },
      DISABLE_SERVICES_LAYER,
      ...(example.layers ?? []),
    ];
    const image = { release: 'trixie', layers } as const;
    world = await startRealWorld({ sweepMs: 30_000, ports: example.ports, image, ...example.world });
    world.cloud.createBucket(BACKUPS);
    client = await launchClient(world, ID);
    for (const id of Object.keys(groups)) await commit(id);
    await on(await settled(), example.setUp);
    expect((await world.events(ID)).map(({ event }) => event)).not.toContain('cluster.quorum-lost');
  });
  afterAll(async () => {
    await world?.stop();
    expect([world.problems, world.denials]).toEqual([[], []]);
  });

  return {
    world: () => world,
    on,
    ids,
    underWrites,
    groups,
    commit,
    settled,
    lose,
    lines,
    declare,

    roll: () =>
      underWrites('roll', async (leader) => {
        const [before, since] = [ids(), world.now()];
        Instance.Properties.RunInstancesInput.InstanceType = 't3.medium';
        await commit(ID);
        await settled();
        const ended = (await world.events(ID))
          .filter(({ event, time }) => event === 'instance.destroyed' && time >= since)
          .sort((a, b) => a.time - b.time);
        expect(ended.map(({ instance }) => instance === leader)).toEqual([false, false, true]);
        expect(ids().filter((id) => before.includes(id))).toEqual([]);
      }),

    /** Grows to four, and then removes the leader's address. */
    shrink: () =>
      underWrites('growth and shrink', async () => {
        await declare([...Allocation.LogicalIDs, FOURTH]);
        const leader = await settled();
        await declare(world.members(ID).flatMap(({ id, privateIp }) => (id === leader ? [] : privateIp)));
      }),

    loseLeader: () => underWrites('loss of the primary', (leader) => lose([leader])),

    loseReplicas: () =>
      underWrites('loss of both replicas', async (leader) => {
        await lose(ids().filter((id) => id !== leader));
        expect(await settled()).toBe(leader);
      }),

    loseAll: () => underWrites('loss of all instances', () => lose(ids())),

    /** The leader still reaches the client and Systems Manager, but no member of any group. */
    partition: () =>
      underWrites('partition of the primary', async (leader) => {
        const others = Object.keys(groups)
          .flatMap(world.members)
          .filter(({ id }) => id !== leader);
        const routes = (verb: string) =>
          on(
            leader,
            others.map(({ privateIp }) => `ip route ${verb} blackhole ${privateIp}/32`).join(' && '),
          );
        const before = ids();
        if (example.load) await on(leader, example.load);
        await routes('add');
        const hasRival = async () =>
          (await health()).Instances.some(
            ({ ID: id, Reason }) => id !== leader && /^leader$|each listed as the leader/.test(Reason),
          );
        await world.until('another member leads', hasRival, 90);
        await routes('del');
        await settled();
        expect(ids()).toEqual(before);
      }),

    /** Stops all members but a replica that the software does not promote, and recovers from it. It passes the test `isUnfit`. */
    recover: (isUnfit: string) =>
      underWrites('recovery', async (leader) => {
        let survivor = '';
        for (const id of ids())
          if (id !== leader && (await world.exec(id, isUnfit)).exitCode === 0) survivor = id;
        const others = ids().filter((id) => id !== survivor);
        await Promise.all(others.map(world.kill));
        for (const id of others) world.cloud.ec2.others.stop(id);
        await world.until(
          'the loss is reported',
          async () => (await world.view(ID)).QuorumLost !== undefined,
          90,
        );
        await world.recover(ID, survivor);
        for (const id of others) if (world.cloud.ec2.instance(id)?.state === 'stopped') world.terminate(id);
        expect(await settled()).toBe(survivor);
      }),
  };
}
