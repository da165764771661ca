import { memoizedByKey } from '../../core/base/bounded-cache.js';
import type { InstanceId } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import { createCallPacer } from '../health/call-pacer.js';
import { type CommandProbe, MAX_QUERIED_NODES } from '../health/run-probe.js';
import { MAX_COMMAND_TARGETS, type StartedCommand, startNodeCommand } from '../health/start-command.js';
import { commandProbeBatchKey, type GroupNodeHealthCheck, nodeCommandPartsOfProbe } from './group-probe.js';
import { type SweepRun, sweepThrottleBackoffOptions } from './sweep-run.js';

/** A group whose next health check on its nodes is due. */
export interface DueNodeCheck extends GroupNodeHealthCheck {
  /** Whether the result of the group's previous check was read. If not, no new check is sent, so that commands never pile up. */
  readonly isRead: Promise<boolean>;
}

/** One SSM command that several groups share, with each group's target members. */
interface CommandBatch {
  readonly probe: CommandProbe;
  readonly nodes: Map<DueNodeCheck, readonly InstanceId[]>;
  size: number;
}

/**
 * Batches the due health checks, so that one SSM command covers up to 50 members of all groups with the same check.
 * @returns a function that sends a group's commands for each part of its check, and rejects if one was not sent.
 */
export const createNodeCheckSender = (
  run: SweepRun,
  due: readonly DueNodeCheck[],
): ((check: DueNodeCheck) => Promise<readonly (readonly StartedCommand[])[]>) => {
  const { shell, clusters, clock } = run.runtime;
  const batches = batchesOf(due);
  const onlineOf = onlineReader(run, due);
  const lookUp = createCallPacer(clock, sweepThrottleBackoffOptions(run));
  const send = memoizedByKey(async ({ probe, nodes }: CommandBatch): Promise<readonly StartedCommand[]> => {
    const wanted: InstanceId[] = [];
    if (probe.kind === 'speakers')
      wanted.push(...(await lookUp(() => clusters.speakers(probe.speakers.path))));
    else for (const [{ isRead }, ids] of nodes) if (await isRead) wanted.push(...ids);
    const online = await onlineOf(wanted);
    const targets = probe.kind === 'each' ? online : online.slice(0, MAX_QUERIED_NODES);
    const denied = new Map<InstanceId, Error>();
    const started = await startNodeCommand(shell, targets, probe.command, denied);
    const [denial] = denied.values();
    if (started === undefined && denial !== undefined) throw denial;
    return started === undefined ? [] : [started];
  });
  return async (check) => {
    const parts = batches.get(check) ?? [];
    // All sends are awaited before an error is thrown, so that no call outlives the sweep.
    await Promise.allSettled(parts.flat().map(send));
    return Promise.all(parts.map(async (part) => (await Promise.all(part.map(send))).flat()));
  };
};

const batchesOf = (
  due: readonly DueNodeCheck[],
): ReadonlyMap<DueNodeCheck, readonly (readonly CommandBatch[])[]> => {
  const open = new Map<string, CommandBatch>();
  const join = (check: DueNodeCheck, probe: CommandProbe): readonly CommandBatch[] => {
    const key = commandProbeBatchKey(probe);
    const rest = probe.kind === 'each' ? check.members.map(({ id }) => id) : [];
    const joined: CommandBatch[] = [];
    do {
      const batch = open.get(key) ?? { probe, nodes: new Map(), size: 0 };
      const ids = rest.splice(0, MAX_COMMAND_TARGETS - batch.size);
      batch.nodes.set(check, ids);
      batch.size += ids.length;
      if (batch.size < MAX_COMMAND_TARGETS) open.set(key, batch);
      else open.delete(key);
      joined.push(batch);
    } while (rest.length > 0);
    return joined;
  };
  return new Map(
    due.map((check) => [check, nodeCommandPartsOfProbe(check.probe).map((probe) => join(check, probe))]),
  );
};

/** Finds the nodes that are Online. One call covers 50 members of any groups, and is made when the first of them is needed. */
const onlineReader = ({ runtime: { shell } }: SweepRun, due: readonly DueNodeCheck[]) => {
  const commanded = due.filter(({ probe, revision }) =>
    nodeCommandPartsOfProbe(probe).some(({ kind }) => kind === 'each' || revision.quorum !== undefined),
  );
  const pages = splitIntoChunks(
    commanded.flatMap(({ members }) => members.map(({ id }) => id)),
    MAX_COMMAND_TARGETS,
  );
  const pageOf = new Map(pages.flatMap((page) => page.map((id) => [id, page])));
  const read = memoizedByKey((page: readonly InstanceId[]) => shell.online(page));
  return async (ids: readonly InstanceId[]): Promise<readonly InstanceId[]> => {
    const others = ids.filter((id) => !pageOf.has(id));
    const online = await Promise.all([...new Set(ids.map((id) => pageOf.get(id) ?? others))].map(read));
    return ids.filter((id) => online.some((page) => page.has(id)));
  };
};
