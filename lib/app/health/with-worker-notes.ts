import type { InstanceId, Instant } from '../../core/base/ids.js';
import { parseBootWaitReason } from '../../core/member/boot-note.js';
import { type HealthReport, type InstanceRecord, wasEverHealthy } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { HealthProbe, NodeCommand } from '../../ports/flavor.js';
import type { Runtime } from '../runtime.js';
import { buildFlavorContext, type FlavorCheckRuntime } from './ask-flavor.js';
import { MAX_QUERIED_NODES, runHealthProbe } from './run-probe.js';

/** The usual time for a worker to join its cluster. Only a worker that takes longer is sent a command that asks why. */
const USUAL_BOOT_MS = 120_000;
/**
 * How long to wait for the workers' answers. It is short, because the managers' health check may already have taken ten seconds of
 * the reconcile pass.
 */
const WAIT_MS = 5_000;

/**
 * Appends to the health reports of the oldest workers that have not joined what their boot scripts are waiting for. The managers,
 * which report the workers' health, know nothing about such a worker, so their check command is run on the worker itself. Only its
 * boot message is read, so a worker cannot affect any member's health.
 */
export const addWorkerBootStatusToReports = async (
  runtime: FlavorCheckRuntime & Pick<Runtime, 'flavors'>,
  revision: Revision,
  records: readonly InstanceRecord[],
  reports: ReadonlyMap<InstanceId, HealthReport>,
  now: Instant,
): Promise<ReadonlyMap<InstanceId, HealthReport>> => {
  const late = records
    .filter((it) => reports.get(it.id)?.health === 'unhealthy' && !wasEverHealthy(it))
    .filter(({ launchedAt }) => now >= launchedAt + USUAL_BOOT_MS)
    .sort((a, b) => a.launchedAt - b.launchedAt || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_QUERIED_NODES)
    .map(({ id }) => id);
  if (late.length === 0) return reports;
  const { plugin, properties } = revision.spec.flavor;
  const [command] = managerChecks(
    runtime.flavors.find(plugin)?.probe(properties, buildFlavorContext(runtime, revision), []),
  );
  if (command === undefined) return reports;
  const { answer } = await runHealthProbe({ ...runtime, waitMs: WAIT_MS }, { kind: 'each', command }, late);
  const outputs = answer.kind === 'output' ? answer.byInstance : undefined;
  return new Map(
    [...reports].map(([id, report]) => {
      const note = parseBootWaitReason(outputs?.get(id)?.stderr);
      return [id, note === undefined ? report : { ...report, reason: `${report.reason}; ${note}` }];
    }),
  );
};

const managerChecks = (probe: HealthProbe | undefined): readonly NodeCommand[] => {
  if (probe?.kind === 'several') return probe.probes.flatMap(managerChecks);
  return probe?.kind === 'speakers' ? [probe.command] : [];
};
