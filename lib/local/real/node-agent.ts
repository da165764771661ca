import type { AgentFailureMode } from '../faults/fault-rule.js';
import { agentFailureResult, type NodeCommandResult } from '../ssm/agent.js';
import type { ManagedNode, SsmNodeBackend } from '../ssm/commands.js';
import type { LocalClock } from '../time/clock.js';
import type { RealInstance } from './real-instance.js';

/** An instance as its Systems Manager agent shows it. */
export interface SsmAgentState {
  readonly instance: RealInstance;
  readonly bootedAt: number;
  /** When its system died or lost its network. */
  readonly silentSince?: number | undefined;
}

export interface SsmAgentTiming {
  /** The time from the boot of an instance until Systems Manager knows it. */
  readonly registerMs: number;
  /** The silence after which Systems Manager reports a node as lost. */
  readonly lostMs: number;
}

export interface SsmAgentDependencies {
  readonly clock: LocalClock;
  readonly ec2: { instance(id: string): { readonly state: string } | undefined };
  readonly timing: SsmAgentTiming;
  readonly agents: () => readonly SsmAgentState[];
  /** Whether the command that is sent now never arrives. */
  readonly commandLost: (document: string) => boolean;
  /** How much later than usual it arrives. */
  readonly commandDelayMs: () => number;
  readonly rootDiskFull: (id: string) => AgentFailureMode | undefined;
}

/** The interval at which a pending command polls for its node. */
const NODE_POLL_MS = 100;
/** The agent's limit on concurrent commands (amazon-ssm-agent, `appconfig`, CommandWorkersLimit). */
const WORKERS = 5;
/** The parameters that hold a Unix time. */
const TIMES = ['Deadline', 'Until'];

export interface SsmAgents extends SsmNodeBackend {
  /** The number of running commands. */
  running(): number;
}

/** Emulates the Systems Manager agents of real nodes. */
export function emulatedSsmAgents({
  clock,
  ec2,
  timing,
  agents,
  commandLost,
  commandDelayMs,
  rootDiskFull,
}: SsmAgentDependencies): SsmAgents {
  const working = new Map<string, number>();
  const workersOf = (id: string) => working.get(id) ?? 0;
  const take = (id: string, by: number) => void working.set(id, workersOf(id) + by);
  const find = (id: string) => agents().find(({ instance }) => instance.id === id);
  const managed = ({ instance, bootedAt, silentSince }: SsmAgentState): readonly ManagedNode[] => {
    const now = clock.now();
    if (ec2.instance(instance.id)?.state !== 'running' || now < bootedAt + timing.registerMs) return [];
    const isLost = silentSince !== undefined && now >= silentSince + timing.lostMs;
    return [
      {
        instanceId: instance.id,
        pingStatus: isLost ? 'ConnectionLost' : 'Online',
        lastPing: silentSince ?? now,
      },
    ];
  };
  /** Waits until a node is reachable and has a free worker. It returns `undefined` if the node is terminated. */
  const reached = async (id: string): Promise<RealInstance | undefined> => {
    for (;;) {
      const agent = find(id);
      if (agent === undefined) return undefined;
      if (agent.instance.isReachable && workersOf(id) < WORKERS) return agent.instance;
      await clock.sleep(NODE_POLL_MS);
    }
  };
  /** A real node reads the host's clock, which differs from the local cloud's once that has been paused or sped up. */
  const onHostClock = (deadline: string): number =>
    Number(deadline) + Math.round((Date.now() - clock.now()) / 1000);
  return {
    running: () => [...working.values()].reduce((sum, count) => sum + count, 0),
    managed: () => agents().flatMap(managed),
    runOnNode: async (id, name, parameters, { document, arrived }): Promise<NodeCommandResult> => {
      const delayMs = commandDelayMs();
      if (delayMs > 0) await clock.sleep(delayMs);
      const instance = commandLost(name) ? undefined : await reached(id);
      if (instance === undefined || !arrived()) return never();
      const report = rootDiskFull(id);
      if (report) return agentFailureResult(report);
      if (document === undefined) return { exitCode: 127, stdout: '', stderr: `${name}: no such document` };
      const values = Object.entries(parameters).map(
        ([variable, [value = '']]) =>
          `${variable}='${TIMES.includes(variable) ? onHostClock(value) : value}'`,
      );
      const script = ['#!/bin/bash', ...values, document.script].join('\n');
      take(id, 1);
      const result = await instance.run(script, document.timeoutSeconds * 1000).catch(() => undefined);
      take(id, -1);
      // The output is lost if the node has died or is disconnected.
      const agent = find(id);
      return result !== undefined && agent?.instance.isReachable ? result : never();
    },
  };
}

const never = (): Promise<never> => new Promise(() => {});
