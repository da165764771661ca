import type { InstanceId } from '../core/base/ids.js';
import type { NodeCommand, NodeOutput } from './flavor.js';

/**
 * Runs commands on nodes, through SSM Run Command on AWS. No method waits for a command: the caller starts it, and reads its result
 * later.
 */
export interface NodeShell {
  /** The instances whose agent is Online. */
  online(ids: readonly InstanceId[]): Promise<ReadonlySet<InstanceId>>;
  /**
   * Starts the command on up to 50 Online instances, and returns its ID. A command that changes a node expires unless it starts soon.
   * @throws {NodesRefusedError} when some do not accept commands. A terminating instance stays Online for minutes.
   */
  start(ids: readonly InstanceId[], command: NodeCommand): Promise<string>;
  /** The command's current state on one node. */
  read(commandId: string, id: InstanceId): Promise<CommandStatusOnNode>;
  /**
   * Reads a command's results on `nodes`, or on all its nodes by default. Output longer than 2,500 characters needs an additional
   * call of `readWhole`. An instance plugin cannot list a command's nodes, so it requires `nodes`.
   */
  readAll(
    commandId: string,
    nodes?: readonly InstanceId[],
    readWhole?: NodeShell['read'],
  ): Promise<ReadonlyMap<InstanceId, CommandStatusOnNode>>;
}

export type CommandStatusOnNode =
  | { readonly kind: 'running' }
  | { readonly kind: 'done'; readonly output: NodeOutput }
  | {
      readonly kind: 'failed';
      readonly reason: string;
      /** The command or its result was lost, so it can be sent again. It may have run. */
      readonly undelivered?: true;
      /** The script is not at fault: it arrived `late`, the node's `clock` is ahead of its deadline, or the `agent` failed. */
      readonly unstarted?: 'late' | 'clock' | 'agent';
      /** The agent may have failed after it started the script. Otherwise `unstarted` means that nothing changed. */
      readonly mayHaveRun?: true;
    };
