import { beforeEach, describe, expect, it } from 'vitest';
import { readLoad } from '../../../lib/app/load/read-load.js';
import type { LoadReaderRuntime } from '../../../lib/app/runtime.js';
import { ThrottledError } from '../../../lib/core/base/errors.js';
import type { LoadSource } from '../../../lib/core/scaling/load-source.js';
import type { MetricPoints } from '../../../lib/core/scaling/read-points.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import type { MetricQuery } from '../../../lib/ports/metric-reader.js';
import { recordingLog } from '../../aws/recording-log.js';
import { NOON } from '../../support/planner/planner-samples.js';

const JOBS = { queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs' };
const WEB = { targetGroup: 'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/0123' };
const SESSIONS = {
  metric: { namespace: 'App', name: 'Sessions', dimensions: {}, stat: 'Sum', whenMissing: 'unknown' },
} satisfies LoadSource;
const SILENT: MetricPoints = Array(8).fill(undefined);
const steady = (value: number): MetricPoints => Array(8).fill(value);

let reads: readonly (readonly string[])[];
let said: Record<string, MetricPoints | undefined>;
let recording: ReturnType<typeof recordingLog>;
let runtime: LoadReaderRuntime;

beforeEach(() => {
  reads = [];
  said = { Sessions: steady(700), RequestCount: steady(9000), HealthyHostCount: steady(2) };
  recording = recordingLog();
  runtime = {
    clock: virtualClock(NOON),
    log: recording.log,
    queues: { messages: async () => 12 },
    targetGroups: {
      balancer: async () => 'app/lb/77',
      targetType: async () => 'instance',
      register: async () => new Map(),
      deregister: async () => new Map(),
      health: async () => new Map(),
    },
    metricReader: {
      points: async (queries: readonly MetricQuery[]) => {
        reads = [...reads, queries.map(({ name }) => name)];
        return queries.map(({ name }) => said[name]);
      },
    },
  };
});

describe('readLoad', () => {
  it('reads all metrics in one call, each source once, in the requested order', async () => {
    const sources = [SESSIONS, JOBS, WEB, SESSIONS];
    expect(await readLoad(runtime, sources)).toEqual([
      { least: 700, most: 700 },
      12,
      { least: 9000, most: 9000 },
      { least: 700, most: 700 },
    ]);
    expect(reads).toEqual([['Sessions', 'RequestCount']]);
  });

  it('does not call CloudWatch for groups that track only queues', async () => {
    expect(await readLoad(runtime, [JOBS])).toEqual([12]);
    expect(reads).toEqual([]);
  });

  it('treats a target group without requests as idle while its load balancer reports hosts', async () => {
    said = { ...said, RequestCount: SILENT };
    expect(await readLoad(runtime, [WEB])).toEqual([{ least: 0, most: 0 }]);
    expect(reads).toEqual([['RequestCount'], ['HealthyHostCount']]);
    said = { ...said, HealthyHostCount: SILENT };
    expect(await readLoad(runtime, [WEB])).toEqual([undefined]);
  });

  it('treats a metric without data as zero load only when configured to', async () => {
    said = { Sessions: SILENT };
    const stops: LoadSource = { metric: { ...SESSIONS.metric, whenMissing: 'zero' } };
    expect(await readLoad(runtime, [SESSIONS])).toEqual([undefined]);
    expect(await readLoad(runtime, [stops])).toEqual([{ least: 0, most: 0 }]);
  });

  it('reports an unreadable source as unknown, says so, and reads the others', async () => {
    const failing: LoadReaderRuntime = {
      ...runtime,
      queues: { messages: () => Promise.reject(new ThrottledError('busy')) },
      targetGroups: { ...runtime.targetGroups, balancer: async () => undefined },
    };
    expect(await readLoad(failing, [JOBS, WEB, SESSIONS])).toEqual([
      undefined,
      undefined,
      { least: 700, most: 700 },
    ]);
    expect(recording.lines.map(({ fields }) => [fields?.source, fields?.error])).toEqual([
      ['messages in jobs', 'busy'],
      ['requests a minute to web', 'no load balancer sends it requests'],
    ]);
  });

  it('reports all metrics as unknown while CloudWatch fails, even where missing data means zero', async () => {
    const failing = {
      ...runtime,
      metricReader: { points: () => Promise.reject(new ThrottledError('busy')) },
    };
    const stops: LoadSource = { metric: { ...SESSIONS.metric, whenMissing: 'zero' } };
    expect(await readLoad(failing, [stops, WEB, JOBS])).toEqual([undefined, undefined, 12]);
  });
});
