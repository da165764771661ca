import { describe, expect, it } from 'vitest';
import { checkLoadSources } from '../../../../lib/app/commit/check/check-loads.js';
import type { LoadReaderRuntime } from '../../../../lib/app/runtime.js';
import { NotFoundError, RefusedError, ThrottledError } from '../../../../lib/core/base/errors.js';
import type { TrackedLoad } from '../../../../lib/core/scaling/load-source.js';
import type { MetricPoints } from '../../../../lib/core/scaling/read-points.js';
import { virtualClock } from '../../../../lib/local/time/clock.js';
import { recordingLog } from '../../../aws/recording-log.js';
import { NOON, revisionOf } from '../../../support/planner/planner-samples.js';

const QUEUE = 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs';
const JOBS = { queue: QUEUE, perInstance: 10 };
const WEB = {
  targetGroup: 'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/0123',
  perInstance: 3000,
};
const SESSIONS = {
  metric: { namespace: 'App', name: 'Sessions', dimensions: {}, stat: 'Sum', whenMissing: 'unknown' },
  perInstance: 500,
} satisfies TrackedLoad;

const revision = revisionOf();
const tracking = (...track: readonly TrackedLoad[]) => ({
  ...revision,
  spec: {
    ...revision.spec,
    scaling: { min: 1, max: 9, schedules: [], track, scaleIn: { enabled: true, afterSeconds: 900 } },
  },
});

interface World {
  readonly queue?: Error;
  readonly balancer?: string | Error | undefined;
  readonly metric?: MetricPoints | Error;
}

const worldOf = (world: World = {}): LoadReaderRuntime => {
  const { queue, balancer, metric } = {
    balancer: 'app/lb/77',
    metric: Array(8).fill(1200) as MetricPoints,
    ...world,
  };
  const told = async <T>(what: T | Error): Promise<T> => {
    if (what instanceof Error) throw what;
    return what;
  };
  return {
    clock: virtualClock(NOON),
    log: recordingLog().log,
    queues: { messages: () => told(queue ?? 35) },
    targetGroups: {
      balancer: () => told(balancer),
      targetType: async () => 'instance',
      register: async () => new Map(),
      deregister: async () => new Map(),
      health: async () => new Map(),
    },
    metricReader: { points: async (queries) => Promise.all(queries.map(() => told(metric))) },
  };
};

const issuesOf = async (world: World, ...track: readonly TrackedLoad[]) =>
  (await checkLoadSources(worldOf(world), undefined, tracking(...track))).issues?.map(
    ({ path, message }) => `${path}: ${message}`,
  );

describe('a commit that tracks a load', () => {
  it('reports the size that the load needs now, and the cost of tracking it', async () => {
    expect(await checkLoadSources(worldOf(), undefined, tracking(JOBS, WEB, SESSIONS))).toEqual({
      issues: [],
      warnings: [],
      says: [
        '35 messages in jobs ask for 4 instances now',
        '1200 requests a minute to web ask for 1 instance now',
        '1200 of App/Sessions ask for 3 instances now',
        'Following its load costs about $0.89 a month',
      ],
    });
  });

  it('reads nothing when the tracked loads are unchanged, and reports nothing without a load', async () => {
    const broken = worldOf({ queue: new NotFoundError('no queue') });
    const nothing = { issues: [], warnings: [], says: [] };
    expect(await checkLoadSources(broken, tracking(JOBS), tracking(JOBS))).toEqual(nothing);
    expect(await checkLoadSources(broken, undefined, revision)).toEqual(nothing);
  });

  it('warns when a source has no data or cannot be read', async () => {
    const silent = await checkLoadSources(
      worldOf({ metric: Array(8).fill(undefined) }),
      undefined,
      tracking(SESSIONS),
    );
    expect(silent.issues).toEqual([]);
    expect(silent.warnings).toEqual([
      'nothing is known of the metric App/Sessions: the group does not scale in until it has data',
    ]);
    const busy = await checkLoadSources(
      worldOf({ queue: new ThrottledError('busy') }),
      undefined,
      tracking(JOBS),
    );
    expect(busy.warnings).toContain('busy');
  });

  it('is refused with the line to add when the control plane may not read the queue', async () => {
    const line = 'add "arn:aws:sqs:eu-west-1:123456789012:jobs" to its scalingQueues and deploy it';
    expect(await issuesOf({ queue: new RefusedError('AccessDenied') }, JOBS)).toEqual([
      `Properties.Scaling.Track[0].Queue: the control plane may not read this queue: ${line} (AccessDenied)`,
    ]);
  });

  it('is refused when a source does not exist or counts no requests', async () => {
    expect(await issuesOf({ queue: new NotFoundError(`no queue ${QUEUE}`) }, JOBS)).toEqual([
      `Properties.Scaling.Track[0].Queue: there is no queue ${QUEUE}`,
    ]);
    expect(await issuesOf({ balancer: undefined }, JOBS, WEB)).toEqual([
      'Properties.Scaling.Track[1].TargetGroup: no load balancer sends it requests: add it to a listener first',
    ]);
    expect(await issuesOf({ balancer: 'net/lb/77' }, WEB)).toEqual([
      'Properties.Scaling.Track[0].TargetGroup: belongs to load balancer "net/lb/77", and only Application Load Balancers count requests: follow a Metric',
    ]);
    expect(await issuesOf({ metric: new RefusedError('AccessDenied') }, SESSIONS)).toEqual([
      'Properties.Scaling.Track[0].Metric: the control plane may not read metrics and target groups: deploy its stack with this version of Holdfast (AccessDenied)',
    ]);
  });
});
