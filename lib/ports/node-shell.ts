import type { InstanceId } from '../core/base/ids.js';
import type { NodeCommand, NodeOutput } from './flavor.js';

/** Commands on nodes: SSM Run Command on AWS. A command is started and read later; nothing waits. */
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
   * Reads the answers of a command's `nodes`, by default all. An answer longer than 2,500 characters takes a call of `readWhole`.
   * An instance plugin cannot list a command's nodes, so it needs `nodes`.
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
