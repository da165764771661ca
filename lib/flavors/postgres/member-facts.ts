/** The keys that `members.sh` prints beyond those of the flavor `cluster`. No member's health depends on them. */

import * as z from 'zod';
import type { InstanceId } from '../../core/base/ids.js';
import type { Json, JsonObject } from '../../core/base/json.js';
import type { ClusterView } from '../../core/cluster/cluster.js';
import type { HealthReport, MemberGauges } from '../../core/member/instance.js';
import type { ClusterMemberAnswer } from '../cluster/answers.js';
import { parseJsonOutput } from '../cluster/member-list.js';

const factsSchema = z.object({
  Obstacle: z.enum(['pause', 'etcd']).optional(),
  Disks: z.array(z.object({ Mount: z.string(), UsedBytes: z.number(), FreeBytes: z.number() })).optional(),
  Members: z
    .array(
      z.object({ Address: z.string(), Synchronous: z.boolean().optional(), LagBytes: z.number().nullish() }),
    )
    .optional(),
});

const parameterName = z.string().regex(/^[\w.]{1,127}$/);

/**
 * The schema of a member's report on PostgreSQL's parameters. It is parsed separately, so that an unexpected parameter name cannot
 * hide other facts, such as that Patroni is paused. Only the primary prints `Unapplied`.
 */
const parametersSchema = z.object({
  Unapplied: z.array(z.object({ Name: z.string(), Value: z.string().nullable() })),
  Members: z.array(z.object({ Address: z.string(), PendingRestart: z.array(parameterName).default([]) })),
});

const factsOf = ({ output = '' }: ClusterMemberAnswer) =>
  factsSchema.safeParse(parseJsonOutput(output)).data ?? {};

/**
 * Adds to the cluster's state the reason why Patroni cannot fail over, if any: it is paused, or etcd is unreachable. etcd is blamed
 * only if no member can read it, because one member that cannot is an ordinary failure.
 */
export function addWhyPatroniCannotFailOver(
  view: ClusterView | undefined,
  answers: readonly ClusterMemberAnswer[],
  etcd: string,
): ClusterView | undefined {
  const reported = answers.map((it) => factsOf(it).Obstacle);
  if (view === undefined) return undefined;
  if (reported.includes('pause')) return { ...view, obstacle: { kind: 'paused' } };
  const isUnreachable = reported.includes('etcd') && !answers.some(({ exitCode }) => exitCode === 0);
  return isUnreachable ? { ...view, obstacle: { kind: 'etcd', cluster: etcd } } : view;
}

/** A value that a node has printed is shown only if it is one short word. */
const PLAIN_VALUE = /^[\w.+/-]{1,32}$/;

const valueText = (value: Json): string => {
  const characters = [...String(value)];
  if (PLAIN_VALUE.test(String(value))) return String(value);
  return JSON.stringify(characters.length > 32 ? `${characters.slice(0, 32).join('')}…` : value);
};

/**
 * Adds the primary's report on PostgreSQL's parameters to the cluster's state. A parameter that awaits a restart is not also
 * reported as ignored.
 */
export function addPostgresParameterStatus(
  view: ClusterView | undefined,
  answers: readonly ClusterMemberAnswer[],
  declared: JsonObject,
): ClusterView | undefined {
  if (view?.kind !== 'read') return view;
  const leader = view.members.find((it) => it.leader)?.address;
  const { output = '' } = answers.find(({ address }) => address === leader) ?? {};
  const report = parametersSchema.safeParse(parseJsonOutput(output)).data;
  if (report === undefined) return view;
  const waiting = report.Members.filter(({ PendingRestart }) => PendingRestart.length > 0);
  const pending = [...new Set(waiting.flatMap(({ PendingRestart }) => PendingRestart))].sort();
  const pendingOn = answers
    .flatMap(({ member, address }) => (waiting.some(({ Address }) => Address === address) ? member.id : []))
    .sort();
  const ignored = report.Unapplied.flatMap(({ Name: name, Value }) => {
    const value = Object.hasOwn(declared, name) ? declared[name] : undefined;
    if (value === undefined || pending.includes(name)) return [];
    const actual = PLAIN_VALUE.exec(Value ?? '')?.[0];
    return { name, declared: valueText(value), ...(actual !== undefined && { actual }) };
  });
  return { ...view, parameters: { ignored, pending, pendingOn } };
}

/** Adds each member's disk usage and replication state to its report. All member lists come from etcd, so any of them will do. */
export function addDiskAndReplicationMetrics(
  reports: ReadonlyMap<InstanceId, HealthReport>,
  answers: readonly ClusterMemberAnswer[],
): ReadonlyMap<InstanceId, HealthReport> {
  const all = answers.map(factsOf);
  const entries = all.flatMap(({ Members = [] }) => Members);
  const gauged = new Map(reports);
  for (const [index, { member, address }] of answers.entries()) {
    const [report, disks] = [reports.get(member.id), all[index]?.Disks];
    if (report === undefined || disks === undefined) continue;
    const { Synchronous, LagBytes } = entries.find(({ Address }) => Address === address) ?? {};
    const gauges: MemberGauges = {
      disks: disks.map((it) => ({ mount: it.Mount, usedBytes: it.UsedBytes, freeBytes: it.FreeBytes })),
      ...(Synchronous && { isSynchronous: true }),
      ...(typeof LagBytes === 'number' && { lagBytes: LagBytes }),
    };
    gauged.set(member.id, { ...report, gauges });
  }
  return gauged;
}
