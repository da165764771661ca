import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { realDisks } from '../../../lib/local/real/real-disks.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import { PATIENT, type Subject } from './machine-events.js';
import { nodeProfile } from './node-profile.js';
import { softwareImageWith } from './test-image.js';

interface Server {
  readonly unit: string;
  /** The data folder of a flavor without volumes. */
  readonly folder?: string;
  /** What a survivor of a lost quorum reports as the position of its data; absent if the software gives none. */
  readonly position?: RegExp;
  /** The server's own reason when it cannot start on a read-only disk. */
  readonly exitReason: RegExp;
  /** Its health check notices a frozen file system. */
  readonly reportsStalls?: true;
  /** Deletes a written number, on a member. */
  erase(key: string): string;
  /** Makes the client's machine begin a join and give up, so that the cluster lists a member without an instance. */
  abandonJoin?(cluster: ClusterInUse, address: string): Promise<unknown>;
}

const [FIRST, SECOND, LAST] = ADDRESSES;

/** Runs a script only if the folder is the mount point of a loop device (major number 7): a guest's root is on the host's disk. */
const onLoop = (folder: string, script: string) =>
  `findmnt -nro MAJ:MIN -M ${folder} | grep -q '^7:' || exit 9\n${script}`;

/** Faults of a real cluster under a writer. After each, no acknowledged write is lost and no dead voter is listed. */
export const clusterFaults = (subject: Subject, server: Server): void => {
  const { store } = subject.prepare();
  const { unit, folder = store.mount } = server;
  const title = `faults: ${subject.title}`;
  describeOnNodes(title, () => {
    let cluster: ClusterInUse;
    let declared = {
      addresses: [...ADDRESSES] as string[],
      InstanceType: 't3.small',
      VolumeSize: 1,
    };
    const commit = (change: Partial<typeof declared>) => {
      declared = { ...declared, ...change };
      const { addresses, InstanceType, VolumeSize } = declared;
      const spec = pets(ID, addresses, {
        plugin: store.flavor,
        flavor: store.properties,
        run: { InstanceType, ...nodeProfile(ID, store.role ?? 'member') },
        instance: subject.hasVolume ? { Volumes: { data: { Mount: folder, Ebs: { VolumeSize } } } } : {},
        properties: { ...PATIENT, ...(subject.way === 'clear' ? {} : { Encryption: 'none' }) },
      });
      return cluster.world.commit(spec, { Confirm: true });
    };
    const ids = () => cluster.world.members(ID).map(({ id }) => id);
    const isOnline = (id: string) =>
      cluster.world.nodes.managed().some((it) => it.instanceId === id && it.pingStatus === 'Online');
    const check = () => cluster.world.api('Flavor.Healthy', { ID });
    const reportOf = async (id: string) => (await check()).Instances.find((it) => it.ID === id);
    const becomes = (id: string, health: RegExp) =>
      cluster.world.until(
        `${id} is ${health}`,
        async () => health.test((await reportOf(id))?.Health ?? ''),
        120,
      );
    const problem = (kind: string) =>
      cluster.world.until(
        kind,
        async () => {
          const { problems = [] } = (await cluster.world.store.read(groupId(ID)))?.status ?? {};
          return problems.some(({ cause }) => cause?.kind === kind);
        },
        90,
      );
    const firstSuccessor = async (begin: () => Promise<unknown>) => {
      const before = ids();
      const successor = () => ids().find((id) => !before.includes(id)) ?? '';
      await begin();
      await cluster.world.until('a successor', () => successor() !== '', 120);
      return successor();
    };
    const hasUnfinishedJoin = async () =>
      (await check()).Cluster?.Members.some(({ Instance, Address }) => !Instance && !Address) === true;
    /** A swarm gives a join one minute before it removes the node. */
    const joinsEnded = () =>
      cluster.world.until('no unfinished join', async () => !(await hasUnfinishedJoin()), 60);
    const converged = async () => {
      await cluster.world.settle(ID, 300);
      for (const id of ids()) await becomes(id, /^healthy/);
    };
    const fault = (what: string, act: () => Promise<unknown>) =>
      it(`loses no write through ${what}`, async () => {
        const from = Date.now();
        await cluster.underWrites('clear', () => act().then(converged));
        const listed = (await check()).Cluster?.Members.map(
          ({ Instance, Address = '' }) => Instance ?? cluster.idAt(Address),
        );
        expect(listed?.sort()).toEqual(ids().sort());
        cluster.seen.push(`${what}: ${Math.round((Date.now() - from) / 1000)} s`);
      });
    /** Moves the data of a flavor without volumes to a loop device. */
    const moveToLoop = async (id: string) => {
      const { nodes } = cluster.world;
      const disks = realDisks(mkdtempSync(join(nodes.scratch, 'spare-')));
      onTestFinished(disks.stop);
      const disk = await disks.diskFor({ id: 'vol-spare', sizeGib: 1, encrypted: false }, id);
      await nodes.instance(id).attach({ ...disk, name: 'xvdz' });
      await cluster.on(
        id,
        `set -e; mkfs.ext4 -qm 0 /dev/xvdz; mount /dev/xvdz /mnt; systemctl mask --runtime --now ${unit}
        cp -a ${folder}/. /mnt; umount /mnt; mount /dev/xvdz ${folder}; systemctl unmask --runtime ${unit}; systemctl start ${unit}`,
      );
    };

    beforeAll(async () => {
      cluster = await clusterInUse(store, title, {
        image: softwareImageWith(subject.enabled),
        sweepMs: 15_000,
      });
      await commit({});
      await cluster.world.settle(ID, 300);
      await cluster.setUp(cluster.idAt(FIRST));
    });
    afterAll(() => cluster?.stop());

    fault('growth, and a shrink with one member down', async () => {
      await commit({ addresses: [...ADDRESSES, '10.0.1.23', '10.0.1.24'] });
      await converged();
      const down = cluster.idAt(LAST);
      await cluster.world.kill(down);
      await becomes(down, /unhealthy/);
      await commit({ addresses: [...ADDRESSES] });
    });

    fault('a frozen leader or member', async () => {
      const { Instance, Address = LAST } =
        (await check()).Cluster?.Members.find(({ Leader }) => Leader) ?? {};
      const frozen = Instance ?? cluster.idAt(Address);
      await cluster.on(frozen, `systemctl kill -s STOP ${unit}`);
      await becomes(frozen, /unhealthy/).finally(() => cluster.on(frozen, `systemctl kill -s CONT ${unit}`));
    });

    if (server.reportsStalls)
      fault('a frozen disk', async () => {
        const id = cluster.idAt(LAST);
        await cluster.on(id, onLoop(folder, `fsfreeze -f ${folder}`));
        await problem('disk-stalled').finally(() => cluster.on(id, onLoop(folder, `fsfreeze -u ${folder}`)));
      });

    fault('a full disk', async () => {
      const id = cluster.idAt(LAST);
      if (!subject.hasVolume) await moveToLoop(id);
      // The allocation fails, and keeps all blocks that it got. A running server could go on in files that it has preallocated.
      await cluster.on(
        id,
        onLoop(folder, `fallocate -l 1G ${folder}/filler; systemctl restart --no-block ${unit}`),
      );
      await problem('disk-full');
      if (subject.hasVolume) {
        await commit({ VolumeSize: 2 });
        const bytes = () => cluster.on(id, `blockdev --getsize64 "$(findmnt -nro SOURCE ${folder})"`);
        await cluster.world.until('a larger device', async () => Number(await bytes()) === 2 ** 31, 120);
        const megabytes = await cluster.on(
          id,
          `systemctl start holdfast-grow; df -m --output=size ${folder} | tail -n 1`,
        );
        if (Number(megabytes) > 1024) return;
        cluster.seen.push('this machine cannot grow a mounted file system, which needs CAP_SYS_RESOURCE');
        await problem('disk-not-grown');
      }
      // Docker keeps running without its swarm if that fails to start (moby, daemon/cluster/cluster.go, `Start`), so `start` is not enough.
      await cluster.on(
        id,
        `rm ${folder}/filler; systemctl reset-failed; systemctl restart --no-block ${unit}`,
      );
    });

    fault('a read-only disk, which the server names', async () => {
      const id = cluster.idAt(LAST);
      const remount = (mode: string) =>
        cluster.on(
          id,
          onLoop(
            folder,
            `systemctl mask --runtime --now ${unit}; mount -o remount,${mode} ${folder} || exit
          systemctl unmask --runtime ${unit}; systemctl reset-failed; systemctl start --no-block ${unit}`,
          ),
        );
      await remount('ro');
      await problem('disk-read-only');
      const isNamed = async () => server.exitReason.test((await reportOf(id))?.Reason ?? '');
      await cluster.world.until("the server's reason", isNamed, 20).finally(() => remount('rw'));
    });

    fault('a lost quorum, whose survivor describes its data', async () => {
      const { cutOff, reconnect, until } = cluster.world;
      const away = [SECOND, LAST].map(cluster.idAt);
      const isDescribed = async () => {
        const { Role, Position = '' } = (await check()).Survivors?.find(({ Silent }) => !Silent) ?? {};
        return Role === 'voter' && (server.position ?? /^$/).test(Position);
      };
      await Promise.all(away.map(cutOff));
      await until('a survivor', isDescribed, 40).finally(() => Promise.all(away.map(reconnect)));
    });

    fault('a partition during a roll', async () => {
      const { cutOff, faults, reconnect, until } = cluster.world;
      // With its volume, the successor could restore the quorum before a check sees it lost. Without volumes, it cannot join a minority.
      const delay = faults.add({ kind: 'throttle', service: 'EC2', operation: 'AttachVolume' });
      onTestFinished(() => void faults.remove(delay));
      const successor = await firstSuccessor(() => commit({ InstanceType: 't3.medium' }));
      const old = ids().find((id) => id !== successor) ?? '';
      await cutOff(old);
      // A check would wait 35 s for an agent that still counts as Online.
      await until('a lost agent', () => !isOnline(old), 30);
      await until('no quorum', async () => (await check()).Cluster?.Quorum !== 'kept', 60);
      faults.remove(delay);
      await reconnect(old);
      if (server.abandonJoin) await converged().then(joinsEnded);
    });

    if (server.abandonJoin)
      fault('an abandoned join, which the next member removes', async () => {
        await server.abandonJoin?.(cluster, FIRST);
        await cluster.world.until('an unfinished join', hasUnfinishedJoin, 10);
        await firstSuccessor(async () => cluster.world.terminate(cluster.idAt(LAST)));
        await converged().then(joinsEnded);
      });

    // All processes die at once. The host's page cache survives, so this does not test fsync.
    fault('a rollback with a power cut', async () => {
      const { api, kill, reboot, reconnect } = cluster.world;
      await becomes(await firstSuccessor(() => api('Group.Rollback', { ID })), /^healthy/);
      await Promise.all(ids().map(kill));
      await Promise.all(ids().map((id) => reboot(id).then(() => reconnect(id))));
    });

    it('notices a lost write', async () => {
      const [key = ''] = await cluster.lines('cat /srv/acknowledged');
      await cluster.on(cluster.idAt(FIRST), server.erase(key));
      await expect(cluster.expectNothingLost('clear')).rejects.toThrow(key);
    });
  }, ['losetup', 'mkfs.ext4']);
};
