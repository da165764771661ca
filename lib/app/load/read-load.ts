import { forEachConcurrently } from '../../core/base/in-flight.js';
import type { AlarmStates } from '../../core/scaling/follow-rules.js';
import { type LoadSource, loadSourceText, type RecentLoad } from '../../core/scaling/load-source.js';
import type { ScalingRule } from '../../core/spec/group-spec.js';
import type { LoadReaderRuntime, Runtime } from '../runtime.js';
import { readCpu } from './read-cpu.js';
import { readMetricLoads } from './read-metrics.js';

const QUEUE_READS_AT_ONCE = 20;

/**
 * Reads the load of each source, in order. Each distinct source is read once, and metrics in one batch. An unreadable source is
 * logged and yields `undefined`.
 */
export const readLoad = async (
  runtime: LoadReaderRuntime,
  sources: readonly LoadSource[],
): Promise<readonly RecentLoad[]> => {
  const distinct = new Map(sources.map((source) => [loadSourceKey(source), source]));
  const totals = new Map<string, RecentLoad>();
  const unread = loadReadErrorLogger(runtime);
  await forEachConcurrently(QUEUE_READS_AT_ONCE, [...distinct], async ([key, source]) => {
    if (!('queue' in source)) return;
    try {
      totals.set(key, await runtime.queues.messages(source.queue));
    } catch (error) {
      // Catch every error: one group's queue must not stop the reconciliation of the others.
      unread(source, error);
    }
  });
  const keep = (keys: readonly string[], found: readonly RecentLoad[]): void =>
    keys.forEach((key, index) => void totals.set(key, found[index]));
  const metrics = [...distinct].filter(([, source]) => !('queue' in source || 'cpu' in source));
  const found = await readMetricLoads(
    runtime,
    metrics.map(([, source]) => source),
    unread,
  );
  keep(
    metrics.map(([key]) => key),
    found,
  );
  const cpus = [...distinct].flatMap(([key, source]) => ('cpu' in source ? [{ key, source }] : []));
  const used = await readCpu(
    runtime,
    cpus.map(({ source }) => source),
    unread,
  );
  keep(
    cpus.map(({ key }) => key),
    used,
  );
  return sources.map((source) => totals.get(loadSourceKey(source)));
};

export const loadReadErrorLogger =
  ({ log }: LoadReaderRuntime) =>
  (source: LoadSource, error: unknown): void =>
    log.warn('a load was not read: its group does not get smaller meanwhile', {
      source: loadSourceText(source),
      error: error instanceof Error ? error.message : String(error),
    });

/** Returns a key that is equal for sources that give the same reading. */
export const loadSourceKey = (source: LoadSource): string => {
  if ('queue' in source) return source.queue;
  if ('targetGroup' in source) return source.targetGroup;
  return JSON.stringify('cpu' in source ? source.cpu : source.metric);
};

/** Reads the state of each rule's alarm once. A failure is logged and yields `unreadable`. */
export const readRuleAlarms = async (
  { alarmReader, log }: Pick<Runtime, 'alarmReader' | 'log'>,
  rules: readonly Pick<ScalingRule, 'alarm'>[],
): Promise<AlarmStates> => {
  if (rules.length === 0) return new Map();
  try {
    return await alarmReader.states([...new Set(rules.map(({ alarm }) => alarm))]);
  } catch (error) {
    // Catch every error: repair must not depend on a scaling rule.
    log.warn('the alarms of rules were not read: their groups do not get smaller meanwhile', {
      error: error instanceof Error ? error.message : String(error),
    });
    return 'unreadable';
  }
};
