import type { ApiParams, ApiResult } from '../app/api-types.js';
import { plural } from '../core/text/plural.js';
import type { CommandContext } from './command.js';
import type { ExitCode } from './exit-code.js';
import { CommandFailure } from './failure.js';
import { startProgress } from './progress.js';
import type { ControlPlaneClient } from './target/target.js';

/** The interval between polls. It is long, because each health check runs a command on every member. */
const POLL_MS = 10_000;

/** The errors that do not end the wait, because the node continues whether or not the control plane answers. */
const PASSING = new Set(['Throttled', 'Conflict', 'Unanswered', 'Unreachable']);

type Answer = Pick<ApiResult<'Flavor.Restore'>, 'ID' | 'Reason' | 'Resume' | 'Failed'>;

interface Wait<A extends Answer> {
  /** The control plane's response to the request that started the operation. */
  readonly begun: A;
  /**
   * The timeout in milliseconds. With 0, the wait ends as soon as the node has finished, even if `missing` still reports
   * conditions.
   */
  readonly timeout: number;
  /** The code of the error if the node fails. */
  readonly failure: string;
  resume(token: string): Promise<A>;
  /** Describes what the node is doing now, for the progress line. */
  working(answer: A): Promise<string>;
  /** The conditions that are still unmet after the node has finished. */
  missing?(): Promise<readonly string[]>;
}

interface Waited<A> {
  readonly result: A;
  readonly waitsFor: readonly string[];
  readonly exitCode: ExitCode;
}

/**
 * Waits until the node that runs a recovery or restore has finished and all further conditions are met, or until a timeout or the
 * user's interrupt.
 * @returns the control plane's last response, and the conditions that are still unmet.
 * @throws {CommandFailure} when the node fails.
 */
export async function waitForNodeOperation<A extends Answer>(
  context: CommandContext,
  target: ControlPlaneClient,
  { begun, timeout, failure, resume, working, missing }: Wait<A>,
): Promise<Waited<A>> {
  const { clock } = context.world;
  const until = clock.now() + timeout;
  const progress = startProgress(context.io, context.quiet);
  let result = begun;
  const check = async (): Promise<readonly string[]> => {
    if (result.Resume !== undefined) result = await resume(result.Resume);
    if (result.Resume !== undefined) return [await working(result)];
    if (result.Failed) throw new CommandFailure(failure, result.Reason);
    return (await missing?.()) ?? [];
  };
  try {
    for (;;) {
      const waitsFor = await check().catch((error: unknown) => {
        if (error instanceof CommandFailure && PASSING.has(error.code))
          return [`an answer from ${target.name}`];
        throw error;
      });
      if (waitsFor.length === 0 || (timeout === 0 && result.Resume === undefined))
        return { result, waitsFor, exitCode: 0 };
      if (clock.now() + POLL_MS > until) return { result, waitsFor, exitCode: 4 };
      progress.update(`${begun.ID}: waiting for ${waitsFor.join('; ')}`);
      await clock.sleep(POLL_MS);
      if (context.io.signal.aborted) return { result, waitsFor, exitCode: 130 };
    }
  } finally {
    progress.stop();
  }
}

interface Restore extends Pick<Wait<ApiResult<'Flavor.Restore'>>, 'begun' | 'timeout'> {
  readonly request: ApiParams<'Flavor.Restore'>;
  readonly declared: number;
}

/**
 * Waits for a restore, and then until all declared members are healthy. It checks the nodes themselves, because the stored status
 * is from before the restore.
 */
export const waitForRestore = (
  context: CommandContext,
  target: ControlPlaneClient,
  { request, declared, ...wait }: Restore,
): Promise<Waited<ApiResult<'Flavor.Restore'>>> =>
  waitForNodeOperation(context, target, {
    ...wait,
    failure: 'RestoreFailed',
    resume: (Resume) => target.call('Flavor.Restore', { ...request, Resume }),
    working: (answer) => loadText(target, answer),
    missing: async () => missingMembers(await target.call('Flavor.Healthy', { ID: request.ID }), declared),
  });

/**
 * Describes the member's current work in a restore. A Galera member finishes its running backup before the load
 * (`lib/flavors/mysql/restore.sh`).
 */
async function loadText(
  target: ControlPlaneClient,
  { ID, Instance }: ApiResult<'Flavor.Restore'>,
): Promise<string> {
  const running = (await target.call('Group.DescribeGroup', { ID })).Backup?.Running;
  return running?.Instance === Instance
    ? `${Instance} to finish its own backup, which began at ${running.Since}, and to load the backup`
    : `${Instance} to load the backup`;
}

function missingMembers(
  { Instances, Cluster }: ApiResult<'Flavor.Healthy'>,
  declared: number,
): readonly string[] {
  const absent = declared - Instances.length;
  return [
    ...(Cluster === undefined || Cluster.Quorum === 'kept' ? [] : ['a quorum']),
    ...Instances.filter(({ Health }) => Health !== 'healthy').map(
      ({ ID, Reason }) =>
        `${ID} to join, or to be replaced after Repair.Grace or UnhealthyTimeout (${Reason})`,
    ),
    ...(absent > 0 ? [`${plural(absent, 'member')} to be launched`] : []),
  ];
}
