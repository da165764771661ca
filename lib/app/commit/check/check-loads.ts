import { isTransientError, NotFoundError, RefusedError } from '../../../core/base/errors.js';
import { partitionOf } from '../../../core/base/partition.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { fillInCpuSamples } from '../../../core/scaling/cpu-load.js';
import type { LoadSource } from '../../../core/scaling/load-source.js';
import { type LoadSourceNeed, loadSourceNeeds } from '../../../core/scaling/source-needs.js';
import { monthlyTrackingCost } from '../../../core/scaling/tracking-cost.js';
import type { Revision, ScalingSpec } from '../../../core/spec/group-spec.js';
import { readLoad } from '../../load/read-load.js';
import type { LoadReaderRuntime } from '../../runtime.js';
import { type CommitFindings, mergeFindings } from '../findings.js';

const NO_LOAD_FINDINGS: CommitFindings = { issues: [], warnings: [], says: [] };

/**
 * Checks the load sources that this revision adds; an unreadable one refuses the commit. If any is new, all are read and shown in
 * the plan, so that the user can spot a wrong unit.
 */
export const checkLoadSources = async (
  runtime: LoadReaderRuntime,
  before: Revision | undefined,
  { spec }: Revision,
  members: readonly InstanceRecord[] = [],
): Promise<CommitFindings> => {
  const { scaling } = spec;
  if (scaling === undefined) return NO_LOAD_FINDINGS;
  const { track } = scaling;
  const known = (before?.spec.scaling?.track ?? []).map((source) => JSON.stringify(source));
  if (track.every((source) => known.includes(JSON.stringify(source)))) return NO_LOAD_FINDINGS;
  const found: CommitFindings[] = [];
  for (const [index, source] of track.entries()) {
    if (known.includes(JSON.stringify(source))) continue;
    const [key, refusal] = [keyOf(source), refusalOf(source)];
    const path = `Properties.Scaling.Track[${index}].${key}`;
    try {
      const mistake = await probeLoadSource(runtime, source);
      if (mistake !== undefined) found.push({ issues: [{ path, message: mistake }], warnings: [] });
    } catch (error) {
      if (error instanceof NotFoundError)
        found.push({ issues: [{ path, message: `there is ${error.message}` }], warnings: [] });
      else if (error instanceof RefusedError)
        found.push({
          issues: [{ path, message: `${refusal} (${error.message})`, transient: true }],
          warnings: [],
        });
      else if (isTransientError(error)) found.push({ issues: [], warnings: [error.message] });
      else throw error;
    }
  }
  const { issues, warnings } = mergeFindings(found);
  if (issues.length > 0) return { issues, warnings, says: [] };
  const read = await readLoad(runtime, fillInCpuSamples(track, members, runtime.clock.now()));
  const needs = loadSourceNeeds(track, read);
  // There is no CPU metric until a member is in service.
  const silent = needs.filter((_, index) => !('cpu' in (track[index] ?? {}))).flatMap(noDataWarnings);
  return {
    issues,
    warnings: [...warnings, ...silent],
    says: [...loadPlanLines(needs), trackingCostLine(scaling)],
  };
};

/** Makes the smallest read that proves a source readable. @returns the problem, if there is one. */
const probeLoadSource = async (
  { queues, targetGroups, metricReader, clock }: LoadReaderRuntime,
  source: LoadSource,
): Promise<string | undefined> => {
  // A CPU source needs no test read: the permission to read metrics covers all metrics, and no member may be in service yet.
  if ('cpu' in source) return undefined;
  if ('queue' in source) {
    await queues.messages(source.queue);
    return undefined;
  }
  if ('metric' in source) {
    await metricReader.points([{ ...source.metric, periodSeconds: 60 }], 1, clock.now());
    return undefined;
  }
  const balancer = await targetGroups.balancer(source.targetGroup);
  if (balancer === undefined) return 'no load balancer sends it requests: add it to a listener first';
  if (balancer.startsWith('app/')) return undefined;
  return `belongs to load balancer "${balancer}", and only Application Load Balancers count requests: follow a Metric`;
};

const keyOf = (source: LoadSource): string =>
  'queue' in source ? 'Queue' : 'metric' in source ? 'Metric' : 'cpu' in source ? 'CPU' : 'TargetGroup';

const refusalOf = (source: LoadSource): string => {
  if (!('queue' in source))
    return 'the control plane may not read metrics and target groups: deploy its stack with this version of Holdfast';
  const [, region = '', account = '', name = ''] =
    /^https:\/\/sqs\.([^.]+)\.[^/]+\/(\d+)\/(.+)$/.exec(source.queue) ?? [];
  const arn = `arn:${partitionOf(region).name}:sqs:${region}:${account}:${name}`;
  return `the control plane may not read this queue: add "${arn}" to its scalingQueues and deploy it`;
};

/** Warns of a load source without data, which may also mean a misspelled name. */
const noDataWarnings = ({ source, load }: LoadSourceNeed): readonly string[] =>
  load === undefined
    ? [
        `nothing is known of the ${source.replace(/^of /, 'metric ')}: the group does not scale in until it has data`,
      ]
    : [];

const loadPlanLines = (needs: readonly LoadSourceNeed[]): readonly string[] =>
  needs.flatMap(({ source, load, needs: size }) =>
    load === undefined ? [] : [`${load} ${source} ask for ${size} instance${size === 1 ? '' : 's'} now`],
  );

const trackingCostLine = (scaling: ScalingSpec): string => {
  const upTo = scaling.track.some((source) => 'cpu' in source) ? 'up to' : 'about';
  return `Following its load costs ${upTo} $${monthlyTrackingCost(scaling).toFixed(2)} a month`;
};
