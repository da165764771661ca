import { isTransientError, NodesRefusedError, NotFoundError, RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import type { NodeCommand } from '../../ports/flavor.js';
import type { CommandStatusOnNode, NodeShell } from '../../ports/node-shell.js';

/** The maximum number of instances in one SendCommand call. */
export const MAX_COMMAND_TARGETS = 50;

export interface StartedCommand {
  readonly command: string;
  readonly targets: readonly InstanceId[];
}

/**
 * Starts a command on the nodes that accept it, since one refusal fails the call for all. `undefined` when none accepts it.
 * Adds to `denied` the nodes that a policy excludes.
 */
export const startNodeCommand = async (
  shell: NodeShell,
  nodes: readonly InstanceId[],
  command: NodeCommand,
  denied: Map<InstanceId, Error>,
): Promise<StartedCommand | undefined> => {
  for (let targets = nodes; targets.length > 0; ) {
    try {
      return { command: await shell.start(targets, command), targets };
    } catch (error) {
      if (!(error instanceof NodesRefusedError)) throw error;
      const rest = targets.filter((id) => !error.nodes.includes(id));
      if (rest.length === targets.length) throw error;
      if (error.denied) for (const id of targets) if (!rest.includes(id)) denied.set(id, error);
      targets = rest;
    }
  }
  return undefined;
};

/** Reads the nodes' answers so far with one call, unless an output is truncated. A node that is missing has not begun. */
export const readNodeAnswers = async (
  shell: NodeShell,
  command: string,
  nodes: readonly InstanceId[],
): Promise<ReadonlyMap<InstanceId, CommandStatusOnNode>> => {
  const [only] = nodes;
  return only !== undefined && nodes.length === 1
    ? new Map([[only, await shell.read(command, only)]])
    : shell.readAll(command, nodes);
};

/**
 * Whether a command has ended without a result, although its node is responsive. For example, only a live agent reports
 * `ExecutionTimedOut` (Systems Manager User Guide, "Understanding command timeout values").
 */
export const isCommandAborted = (answer: CommandStatusOnNode | undefined): boolean =>
  answer?.kind === 'failed' && !answer.undelivered;

/** Whether an error says nothing about the nodes, so that a later attempt may get an answer. */
export const isInconclusiveError = (error: unknown): boolean =>
  isTransientError(error) || error instanceof RefusedError || error instanceof NotFoundError;
