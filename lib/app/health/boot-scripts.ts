/** Reads from nodes how their boot scripts have run (docs/internals/protocol/health.md#boot-scripts). */

import type { InstanceId, Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { HealthReport, InstanceRecord } from '../../core/member/instance.js';
import {
  awaitsBootScript,
  bootScriptHealthReport,
  type FirstBootResult,
  parseFirstBoot,
} from '../../core/rollout/boot-watch.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { NodeCommand } from '../../ports/flavor.js';
import type { Runtime } from '../runtime.js';
import { type ProbeRuntime, runHealthProbe } from './run-probe.js';

type BootScriptRuntime = ProbeRuntime & Pick<Runtime, 'flavors'>;

/**
 * Returns the command that reads a boot script's result from a node, or `undefined` unless EC2's status checks are the revision's
 * only health check.
 */
export const bootScriptResultCommand = (
  { flavors }: Pick<Runtime, 'flavors'>,
  { spec, pins, targetGroups }: Revision,
): NodeCommand | undefined =>
  spec.ephemeral || targetGroups?.length || pins.capabilities !== undefined
    ? undefined
    : flavors.find(spec.flavor.plugin)?.firstBoot?.(spec.flavor.properties);

/** Returns the boot script's result of each node that reports one. A failed call counts as no answer. */
export const readBootScriptResults = async (
  runtime: ProbeRuntime,
  command: NodeCommand,
  members: readonly InstanceRecord[],
): Promise<{ readonly boots: ReadonlyMap<InstanceId, FirstBootResult>; readonly isThrottled: boolean }> => {
  const boots = new Map<InstanceId, FirstBootResult>();
  if (members.length === 0) return { boots, isThrottled: false };
  const ids = members.map(({ id }) => id);
  const { answer, failedCalls } = await runHealthProbe(runtime, { kind: 'each', command }, ids);
  for (const [id, { exitCode, stdout }] of answer.kind === 'output' ? answer.byInstance : []) {
    const boot = exitCode === 0 ? parseFirstBoot(stdout) : undefined;
    if (boot !== undefined) boots.set(id, boot);
  }
  return { boots, isThrottled: [...failedCalls.values()].some(({ throttled }) => throttled) };
};

/**
 * Returns the health reports, with the boot script's result taken into account for each healthy member whose boot script a rollout
 * waits for.
 */
export const applyBootScriptResultsToHealth = async (
  runtime: BootScriptRuntime,
  revision: Revision,
  records: readonly InstanceRecord[],
  given: ReadonlyMap<InstanceId, HealthReport>,
  { group = {}, now }: { readonly group?: Pick<GroupRecord, 'rollout' | 'steady'>; readonly now: Instant },
): Promise<ReadonlyMap<InstanceId, HealthReport>> => {
  const awaited = records.filter(
    (it) => awaitsBootScript(group, it) && given.get(it.id)?.health === 'healthy',
  );
  const command = awaited.length === 0 ? undefined : bootScriptResultCommand(runtime, revision);
  if (command === undefined) return given;
  const { boots } = await readBootScriptResults(runtime, command, awaited);
  const circumstances = { rollout: group.rollout, updating: revision.spec.updating, now };
  const reports = new Map(given);
  for (const member of awaited) {
    const status = given.get(member.id);
    if (status)
      reports.set(member.id, bootScriptHealthReport(status, boots.get(member.id), member, circumstances));
  }
  return reports;
};
