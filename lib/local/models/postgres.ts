import type { Instant } from '../../core/base/ids.js';
import type { InitRun, PrintedMemberList } from './cluster.js';
import {
  EMPTY_SUCCESS_RESULT,
  EXIT_STATE_UNKNOWN,
  failureResult,
  type SimulatedSsmDocumentHandler,
  type SimulationEnvironment,
  type SoftwareModel,
} from './machine.js';
import type { ReplicationControls } from './replica-sets.js';

/** The assumed times for a small database, in milliseconds. */
const TIMES = { baseBackupMs: 5_000, proofMs: 1_000, restoreMs: 10_000, pollMs: 1_000 };
const BASE_BYTES = 4_600_000;
const DISK = { Mount: '/data', UsedBytes: 80_000_000, FreeBytes: 19_920_000_000 };

/** The simulated backup archive of one PostgreSQL cluster, from its founding on. Plain JSON. */
interface Archive {
  /** The ID of its replica set. */
  readonly set: string;
  /** The end of each base backup that is kept, oldest first. */
  bases: Instant[];
  /** The last time at which its cluster had a primary. */
  until: Instant;
}

interface Parts {
  /** The settings of the machine's `Init`; `undefined` if it is not that of `postgres`. */
  settingsOf(id: string): Readonly<Record<string, string>> | undefined;
  replication(): ReplicationControls;
}

/** The additions of the flavor `postgres` to the model of `cluster`: archives, and foundings from them. An archive has times, but no data. */
export const postgresModel = (
  site: SimulationEnvironment,
  { settingsOf, replication }: Parts,
): SoftwareModel & {
  init(run: InitRun): Promise<void>;
  printed(id: string, list: PrintedMemberList): object;
} => {
  const { clock } = site;
  let archives: Record<string, Archive> = {};

  const settle = () => {
    for (const archive of Object.values(archives))
      if (
        replication()
          .sets()
          .some(({ id, leader }) => id === archive.set && leader)
      )
        archive.until = clock.now();
  };

  /** Returns why an archive cannot be restored, in the words of `restore.sh`. */
  const obstacle = (from: string, time: string): string | undefined => {
    settle();
    const archive = archives[from];
    if (archive === undefined) return `${from} has no archive`;
    if (time === '') return undefined;
    if (archive.bases.every((end) => Date.parse(time) < end))
      return 'the archive has no base backup before that time';
    if (Date.parse(time) <= archive.until) return undefined;
    return `the archive ends, or has a gap, after ${new Date(archive.until).toISOString()}`;
  };

  const init = async ({ machine, isUnderWay, founds, isEmpty, hasStartedPeer, note }: InitRun) => {
    const settings = settingsOf(machine.id);
    if (settings === undefined || !isEmpty) return;
    const { RestoreFrom: from = '', RestoreTime: time = '' } = settings;
    if (founds && from !== '') {
      note('restoring', `it is restoring ${from}`);
      await clock.sleep(TIMES.restoreMs + site.joinDelayMs());
      const why = obstacle(from, time);
      if (why !== undefined) note('failed', `cannot restore ${time || 'the archive'}: ${why}`);
    }
    while (!founds && isUnderWay() && !hasStartedPeer()) {
      note('starting', 'it waits for another member to start Patroni');
      await clock.sleep(TIMES.pollMs);
    }
  };

  /** Adds the further keys that `members.sh` prints. The model does not know PostgreSQL's parameters, and accepts all. */
  const printed = (id: string, list: PrintedMemberList): object => {
    if (settingsOf(id) === undefined) return list;
    const standby = list.Members?.find(({ Healthy, Leader }) => Healthy && !Leader);
    const Members = list.Members?.map((it) => ({
      ...it,
      Synchronous: it === standby,
      LagBytes: it.Healthy && !it.Leader ? 0 : null,
    }));
    return { ...list, Members, Disks: [DISK], Unapplied: [] };
  };

  const prove: SimulatedSsmDocumentHandler = async ({ id }, { Bucket = '', Keep = 'all', BaseSeconds }) => {
    if (settingsOf(id)?.Bucket !== Bucket)
      return failureResult(
        EXIT_STATE_UNKNOWN,
        `the leader does not archive to ${Bucket} until it is replaced`,
      );
    const set = replication()
      .sets()
      .find(({ leader }) => leader === id);
    if (set === undefined) return failureResult(EXIT_STATE_UNKNOWN, 'is not the leader any more');
    const start = clock.now();
    const url = `s3://${Bucket}${set.path}/${set.path.split('/').at(-1)}-${set.id.slice(-12)}`;
    const bases = archives[url]?.bases ?? [];
    if (start - (bases.at(-1) ?? 0) > Number(BaseSeconds) * 1000) {
      await clock.sleep(TIMES.baseBackupMs + (bases.length === 0 ? site.joinDelayMs() : 0));
      bases.push(clock.now() - (clock.now() % 1000));
    }
    const kept = Keep === 'all' ? bases : bases.slice(-Number(Keep));
    const seconds = Math.floor((clock.now() - start) / 1000);
    await clock.sleep(TIMES.proofMs);
    archives[url] = { set: set.id, bases: kept, until: clock.now() };
    site.changed();
    return {
      ...EMPTY_SUCCESS_RESULT,
      stdout: `stored ${BASE_BYTES} ${url}\nrestorable ${(kept[0] ?? 0) / 1000} ${seconds} 0\n`,
    };
  };

  return {
    flavors: ['postgres'],
    documents: { 'postgres-backup': prove },
    init,
    printed,
    boot: async () => {},
    settle,
    truth: () => [],
    snapshot: () => archives,
    restore: (state) => {
      archives = state as typeof archives;
    },
  };
};
