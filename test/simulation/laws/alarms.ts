import type { AttentionItem } from '../../../lib/app/views/attention.js';
import type { MetricDatum } from '../../../lib/ports/outbox.js';
import type { Checks } from '../witnesses/checks.js';

type Explains = (item: AttentionItem) => boolean;

const named =
  (...names: readonly string[]): Explains =>
  ({ Name }) =>
    names.includes(Name);

const needsPerson: Explains = ({ Level, Group }) => Level !== 'notice' && Group !== undefined;

/** The entry that explains each alarm, by the alarm's metric. A test compares the keys with the template. */
export const ENTRY_OF: Readonly<Record<string, Explains>> = {
  // The notice of a pet that has lost its disks raises the alarm in its first hour.
  OldestDivergenceSeconds: (it) => needsPerson(it) || it.Diagnosis?.Kind === 'pet-emptied',
  BreakersOpen: named('breaker open', 'breaker overridden'),
  RolloutsStuck: named('rollout stuck', 'rollout failed', 'rollout stopped'),
  QuorumsLost: named('quorum lost', 'cluster down'),
  // Health is not read either while the instances cannot be listed.
  HealthStale: named('health stale', 'not observed', 'plugin failing'),
  BackupsLate: named('backup late'),
  CertificatesEnding: named('certificate expiring'),
  UploadsRefused: named('upload refused', 'upload failed'),
};

/** A group's own alarm fires after this long. The fleet's takes longer by default. */
const DIVERGED_MS = 600_000;

/** The sweep's metrics are a moment old, and a commit leaves a group without a verdict until its pass. The next sweep has caught up. */
const NEXT_SWEEP_MS = 50_000;

export interface AlarmLaw {
  onMetrics(metrics: readonly MetricDatum[]): void;
  /** Wraps an invocation of `config-uploaded`. */
  onUpload<Outcome>(key: string, run: () => Promise<Outcome>): Promise<Outcome>;
}

/** ALARM: while the cause of an alarm about groups or uploads lasts, `status` has an entry for it. Each sweep's metrics are judged. */
export const watchAlarms = (
  status: () => Promise<readonly AttentionItem[]>,
  now: () => number,
  { check }: Checks,
): AlarmLaw => {
  const uploads = new Map<string, { isRefused: boolean }>();
  let divergentSince = new Map<string, number>();
  let missingSince = new Map<string, number>();
  let lastSweepAt = now();

  const firing = (metrics: readonly MetricDatum[]): ReadonlyMap<string, Explains> => {
    const alarms = new Map<string, Explains>();
    const divergent = new Map<string, number>();
    // A group's alarm treats missing data as not breaching, so it starts afresh after a whole window without a sweep.
    if (now() - lastSweepAt >= DIVERGED_MS) divergentSince.clear();
    lastSweepAt = now();
    for (const { name, value, group } of metrics) {
      if (value <= (name === 'OldestDivergenceSeconds' ? DIVERGED_MS / 1000 : 0)) continue;
      if (ENTRY_OF[name] !== undefined) alarms.set(name, ENTRY_OF[name]);
      if (name === 'Divergence' && group !== undefined)
        divergent.set(group, divergentSince.get(group) ?? now());
    }
    divergentSince = divergent;
    for (const [group, since] of divergent)
      if (now() - since >= DIVERGED_MS)
        alarms.set(
          `Divergence of "${group}"`,
          (it) => it.Group === group || (it.Name === 'diverging repeatedly' && it.Groups?.[0] === group),
        );
    for (const [key, { isRefused }] of uploads)
      if (isRefused) alarms.set(`UploadsRefused for ${key}`, (it) => it.Diagnosis?.Resource === key);
    return alarms;
  };

  const judge = async (alarms: ReadonlyMap<string, Explains>): Promise<void> => {
    const items = alarms.size === 0 ? [] : await status();
    const missing = new Map<string, number>();
    for (const [alarm, explains] of alarms) {
      if (!items.some(explains)) missing.set(alarm, missingSince.get(alarm) ?? now());
      check(
        'alarm',
        now() - (missing.get(alarm) ?? now()) < NEXT_SWEEP_MS,
        () => `${alarm} fires, and status has ${items.map(({ Name }) => Name).join(', ') || 'no entry'}`,
      );
    }
    missingSince = missing;
  };

  return {
    onMetrics: (metrics) => {
      if (metrics.some(({ name }) => name === 'GroupsDivergent')) void judge(firing(metrics));
    },
    onUpload: async (key, run) => {
      const latest = { isRefused: false };
      uploads.set(key, latest);
      const outcome = await run();
      // An earlier invocation that ends later may have committed the same version.
      if (outcome === 'committed') uploads.delete(key);
      latest.isRefused = outcome === 'refused';
      return outcome;
    },
  };
};
