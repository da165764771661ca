import {
  type DescribeInstanceInformationCommandInput,
  type GetCommandInvocationCommandInput,
  InvalidCommandId,
  InvalidInstanceId,
  InvocationDoesNotExist,
  type ListCommandInvocationsCommandInput,
  type SendCommandCommandInput,
  SSMServiceException,
} from '@aws-sdk/client-ssm';
import type { Instant } from '../../core/base/ids.js';
import type { NodeDocument } from '../../ports/flavor.js';
import type { RandomSource } from '../../ports/random.js';
import { type ChangeLogOpener, persistentMap } from '../disk/kept-map.js';
import type { LocalClock } from '../time/clock.js';
import {
  appendAgentFailureToStderr,
  combinedAgentOutput,
  type NodeCommandResult,
  truncateAgentOutput,
  whyAgentRefusesDocument,
} from './agent.js';
import type { LocalSsmDocuments } from './documents.js';

/** A machine as Systems Manager knows it. */
export interface ManagedNode {
  readonly instanceId: string;
  readonly pingStatus: 'Online' | 'ConnectionLost' | 'Inactive';
  readonly lastPing?: Instant;
  /** Whether the instance is shutting down or terminated. It then accepts no commands, though it may still be Online. */
  readonly ended?: boolean;
}

/** A command on its way to one node. */
export interface CommandDelivery {
  /** The document with its script, if it is registered in this cloud. */
  readonly document?: NodeDocument;
  /**
   * Marks the command as delivered.
   * @returns false if it must not run, because Systems Manager has given it up or the agent refuses it.
   */
  arrived(): boolean;
}

/** The machines behind Systems Manager, which are either models or real nodes. */
export interface SsmNodeBackend {
  /** The existing nodes whose agent has registered. With `wanted`, the list may leave out the others. */
  managed(wanted?: ReadonlySet<string>): readonly ManagedNode[];
  /**
   * Runs a document on a node, and may sleep on the clock. `document` is Holdfast's name, not the deployed one. The
   * promise never settles if the node is gone.
   */
  runOnNode(
    instanceId: string,
    document: string,
    parameters: Readonly<Record<string, readonly string[]>>,
    delivery: CommandDelivery,
  ): Promise<NodeCommandResult>;
}

export const emptyNodeBackend: SsmNodeBackend = {
  managed: () => [],
  runOnNode: async (instanceId) => {
    throw new Error(`no node ${instanceId} in this cloud`);
  },
};

type Status = 'InProgress' | 'Success' | 'Failed' | 'TimedOut';

interface Run {
  readonly commandId: string;
  readonly instanceId: string;
  readonly document: string;
  readonly requestedAt: Instant;
  status: Status;
  details?: string;
  result?: NodeCommandResult;
  endedAt?: Instant;
}

interface Command {
  readonly input: SendCommandCommandInput;
  readonly requestedAt: Instant;
}

const MAX_SEND_COMMAND_TARGETS = 50;
/** The output limits of GetCommandInvocation, in characters (API reference). */
const MAX_INVOCATION_STDOUT_LENGTH = 24_000;
const MAX_INVOCATION_STDERR_LENGTH = 8_000;
/** The default of SendCommand's `TimeoutSeconds`, and of a document's `timeoutSeconds`. */
const DEFAULT_TIMEOUT_SECONDS = 3_600;
/**
 * How long a command stays listed. AWS shows commands for 30 days; here an hour is enough, or `RESTORED_MS` after the end of a
 * longer one.
 */
const COMMAND_RETENTION_MS = 3_600_000;
/**
 * How long older commands stay listed after the local cloud restarts, because their senders could not read the results while it was
 * down.
 */
const RESTORED_MS = 300_000;
const failed = { $metadata: { httpStatusCode: 400 } };

export function localRunCommand(world: {
  readonly openLog: ChangeLogOpener;
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly nodes: () => SsmNodeBackend;
  readonly documents: LocalSsmDocuments;
  readonly pageSize: number;
}) {
  const { clock, random } = world;
  const runs = new Map<string, Map<string, Run>>();
  const accepted = persistentMap<Command>(world.openLog, 'ssm-commands');
  const finished = persistentMap<Run>(world.openLog, 'ssm-invocations');
  const startedAt = clock.now();

  /**
   * A command is delivered, and its result is accepted, until the sum of both timeouts has passed. Then it is `DeliveryTimedOut`,
   * whether or not it has run (User Guide, "Understanding command statuses"; API Reference, `Command.ExpiresAfter`).
   */
  const totalTimeoutMs = ({ DocumentName = '', TimeoutSeconds }: SendCommandCommandInput): number =>
    ((TimeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS) +
      (world.documents.get(DocumentName)?.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS)) *
    1000;

  /** Lists a command's invocations. @returns the function that delivers the unfinished ones. */
  const register = (commandId: string, { input, requestedAt }: Command): (() => void) => {
    const { DocumentName: document = '', InstanceIds = [], Parameters = {} } = input;
    const byInstance = new Map(
      InstanceIds.map((instanceId): [string, Run] => {
        const run: Run = { commandId, instanceId, document, requestedAt, status: 'InProgress' };
        return [instanceId, finished.entries.get(keyOf(run)) ?? run];
      }),
    );
    runs.set(commandId, byInstance);
    return () =>
      deliver([...byInstance.values()], input.MaxErrors, (run, ended) =>
        run.status === 'InProgress'
          ? start(run, Parameters, totalTimeoutMs(input), world.documents.get(document), ended)
          : ended(),
      );
  };
  const restored = [...accepted.entries].map(([id, command]) => register(id, command));

  const start = (
    run: Run,
    parameters: Readonly<Record<string, readonly string[]>>,
    timeoutMs: number,
    document: NodeDocument | undefined,
    ended: () => void,
  ) => {
    const end = (status: Status, result?: NodeCommandResult, details: string = status) => {
      if (run.status !== 'InProgress') return;
      timer.cancel();
      run.status = status;
      run.details = details;
      run.endedAt = clock.now();
      if (result) run.result = result;
      finished.set(keyOf(run), run);
      ended();
    };
    const timer = clock.at(clock.now() + timeoutMs, () => end('TimedOut', undefined, 'Delivery Timed Out'));
    clock.at(clock.now(), async () => {
      try {
        const result = await world
          .nodes()
          .runOnNode(run.instanceId, document?.name ?? run.document, parameters, {
            ...(document && { document }),
            arrived: () => {
              // The service shows the agent's refusal only as a failed command.
              if (document && whyAgentRefusesDocument(document, parameters) !== undefined) end('Failed');
              return run.status === 'InProgress';
            },
          });
        if (result.timedOut) end('TimedOut', { ...result, exitCode: -1 }, 'Execution Timed Out');
        else end(result.exitCode === 0 ? 'Success' : 'Failed', appendAgentFailureToStderr(result));
      } catch (error) {
        end(
          'Failed',
          appendAgentFailureToStderr({
            exitCode: 1,
            stdout: '',
            stderr: error instanceof Error ? error.message : String(error),
          }),
        );
      }
    });
  };

  const send = (input: SendCommandCommandInput) => {
    const ids = input.InstanceIds ?? [];
    const document = input.DocumentName ?? '';
    if (ids.length === 0 || ids.length > MAX_SEND_COMMAND_TARGETS) {
      throw new SSMServiceException({
        name: 'ValidationException',
        message: `${ids.length} instance ids: use 1 to ${MAX_SEND_COMMAND_TARGETS}`,
        $fault: 'client',
        ...failed,
      });
    }
    const known = new Map(
      world
        .nodes()
        .managed(new Set(ids))
        .map((node) => [node.instanceId, node]),
    );
    // Whether a node accepts commands (API reference, SendCommand, InvalidInstanceId: "Invalid states are: Shutting-down and
    // Terminated.").
    const takes = (node: ManagedNode | undefined) => node?.pingStatus === 'Online' && !node.ended;
    const strangers = ids.filter((id) => !takes(known.get(id)));
    if (strangers.length > 0) {
      throw new InvalidInstanceId({
        message: `instances [[${strangers.join(', ')}]] not in a valid state for account`,
        Message: `instances [[${strangers.join(', ')}]] not in a valid state for account`,
        ...failed,
      });
    }
    world.documents.check(document, input.Parameters ?? {});
    forgetOld();
    const commandId = random.id();
    const requestedAt = clock.now();
    accepted.set(commandId, { input, requestedAt });
    register(commandId, { input, requestedAt })();
    return {
      Command: {
        CommandId: commandId,
        DocumentName: document,
        InstanceIds: [...ids],
        Status: 'Pending',
        RequestedDateTime: new Date(requestedAt),
        ExpiresAfter: new Date(requestedAt + totalTimeoutMs(input)),
        TargetCount: ids.length,
      },
    };
  };
  const forgetOld = () => {
    if (clock.now() < startedAt + RESTORED_MS) return;
    for (const [id, { requestedAt }] of accepted.entries) {
      if (requestedAt >= clock.now() - COMMAND_RETENTION_MS) return;
      const all = [...(runs.get(id)?.values() ?? [])];
      if (
        all.some(({ status, endedAt = 0 }) => status === 'InProgress' || endedAt > clock.now() - RESTORED_MS)
      )
        continue;
      accepted.delete(id);
      for (const run of all) finished.delete(keyOf(run));
      runs.delete(id);
    }
  };

  return {
    /** A restart ends the nodes' scripts with this process, so those that had not finished run again from their start. */
    resume: () => {
      for (const deliverRest of restored.splice(0)) deliverRest();
    },
    SendCommand: send,
    GetCommandInvocation: (input: GetCommandInvocationCommandInput) => {
      const run = runs.get(input.CommandId ?? '')?.get(input.InstanceId ?? '');
      if (!run) {
        throw new InvocationDoesNotExist({
          message: `no invocation of ${input.CommandId} on ${input.InstanceId}`,
          ...failed,
        });
      }
      return {
        CommandId: run.commandId,
        InstanceId: run.instanceId,
        DocumentName: run.document,
        Status: run.status,
        StatusDetails: run.details ?? run.status,
        ResponseCode: run.result?.exitCode ?? -1,
        StandardOutputContent: truncateAgentOutput(run.result?.stdout ?? '').slice(
          0,
          MAX_INVOCATION_STDOUT_LENGTH,
        ),
        StandardErrorContent: truncateAgentOutput(run.result?.stderr ?? '').slice(
          0,
          MAX_INVOCATION_STDERR_LENGTH,
        ),
        ...(run.endedAt !== undefined && { ExecutionEndDateTime: new Date(run.endedAt).toISOString() }),
      };
    },
    ListCommandInvocations: (input: ListCommandInvocationsCommandInput) => {
      const byInstance = runs.get(input.CommandId ?? '');
      if (input.CommandId !== undefined && !byInstance) {
        throw new InvalidCommandId({ message: `no command ${input.CommandId}`, ...failed });
      }
      const all = byInstance
        ? [...byInstance.values()]
        : [...runs.values()].flatMap((some) => [...some.values()]);
      const wanted = all.filter((run) => (input.InstanceId ?? run.instanceId) === run.instanceId);
      const { items, NextToken } = page(
        wanted,
        input.NextToken,
        Math.min(input.MaxResults ?? 50, world.pageSize),
      );
      return {
        NextToken,
        CommandInvocations: items.map((run) => ({
          CommandId: run.commandId,
          InstanceId: run.instanceId,
          DocumentName: run.document,
          RequestedDateTime: new Date(run.requestedAt),
          Status: run.status,
          StatusDetails: run.details ?? run.status,
          CommandPlugins: input.Details
            ? [
                {
                  Name: 'runShellScript',
                  Status: run.status,
                  ResponseCode: run.result?.exitCode ?? -1,
                  Output: run.result ? run.result.agentMessage || combinedAgentOutput(run.result) : '',
                },
              ]
            : [],
        })),
      };
    },
    DescribeInstanceInformation: (input: DescribeInstanceInformationCommandInput) => {
      const wanted = new Map((input.Filters ?? []).map(({ Key, Values }) => [Key, new Set(Values)]));
      const nodes = world
        .nodes()
        .managed(wanted.get('InstanceIds'))
        .filter(
          ({ instanceId, pingStatus }) =>
            (wanted.get('InstanceIds')?.has(instanceId) ?? true) &&
            (wanted.get('PingStatus')?.has(pingStatus) ?? true),
        );
      const { items, NextToken } = page(
        nodes,
        input.NextToken,
        Math.min(input.MaxResults ?? 50, world.pageSize),
      );
      return {
        NextToken,
        InstanceInformationList: items.map(({ instanceId, pingStatus, lastPing }) => ({
          InstanceId: instanceId,
          PingStatus: pingStatus,
          ResourceType: 'EC2Instance',
          PlatformType: 'Linux',
          LastPingDateTime: new Date(lastPing ?? clock.now()),
        })),
      };
    },
  };
}

/**
 * Run Command sends to one node, then to two more, and so on (Systems Manager User Guide, "Using rate controls"). It stops after
 * more than `MaxErrors` errors, by default 0, and the remaining invocations are `Terminated`; a delivery that times out is no error
 * (API Reference, SendCommand and `StatusDetails`). This models the worst case, in which each batch ends before the next is sent.
 */
function deliver(
  all: readonly Run[],
  maxErrors: string | undefined,
  start: (run: Run, ended: () => void) => void,
): void {
  const given = Number.parseInt(maxErrors ?? '0', 10);
  const allowed = maxErrors?.endsWith('%') ? Math.floor((all.length * given) / 100) : given;
  const sendBatch = (from: number, size: number): void => {
    const errors = all
      .slice(0, from)
      .filter(({ status, details }) => status === 'Failed' || details === 'Execution Timed Out');
    if (errors.length > allowed) {
      for (const run of all.slice(from)) Object.assign(run, { status: 'Failed', details: 'Terminated' });
      return;
    }
    const batch = all.slice(from, from + size);
    let running = batch.length;
    for (const run of batch)
      start(run, () => {
        running -= 1;
        if (running === 0) sendBatch(from + size, size * 2);
      });
  };
  // Batches make no difference when no number of errors stops the command.
  sendBatch(0, allowed >= all.length ? all.length : 1);
}

/** Returns one page of items. The token is the number of items on earlier pages. */
function page<Item>(all: readonly Item[], token: string | undefined, size: number) {
  const from = Number(token ?? 0);
  const items = all.slice(from, from + size);
  return { items, NextToken: from + size < all.length ? String(from + size) : undefined };
}

const keyOf = ({ commandId, instanceId }: Run): string => `${commandId} ${instanceId}`;
