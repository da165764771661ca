import fc from 'fast-check';
import { instanceId, orderId } from '../../../lib/core/base/ids.js';
import type {
  InstanceDescription,
  InstanceRecord,
  InstanceState,
} from '../../../lib/core/member/instance.js';
import { type DerivedMemberState, deriveMemberState } from '../../../lib/core/member/standing.js';
import { WARM_TAG } from '../../../lib/core/member/tags.js';
import { applyMemberEvent, type MemberEvent, newMemberRecord } from '../../../lib/core/member/transition.js';
import { MINUTE, NOON, SECOND } from '../../support/planner/planner-samples.js';

/** What really happens to an instance, and what Holdfast hears of it. A kind that is listed several times is drawn more often. */
const KINDS = [
  ...['stop', 'stop', 'shut-down', 'start', 'start', 'terminate'],
  ...[
    'read',
    'read',
    'read',
    'read',
    'read',
    'late-read',
    'late-read',
    'late-read',
    'late-read',
    'repeat',
    'miss',
    'event',
  ],
  ...['healthy', 'healthy', 'healthy', 'unhealthy', 'unknown', 'silent', 'report', 'standby', 'order'],
  'retain',
] as const;

const steps = fc.record({
  kind: fc.constantFrom(...KINDS),
  // EC2 takes longer to stop and start an instance than clocks differ.
  after: fc.constantFrom(11 * SECOND, 11 * SECOND, 30 * SECOND, 2 * MINUTE, 11 * MINUTE),
  proceeds: fc.boolean(),
  lag: fc.integer({ min: 0, max: 4 * 60 }).map((seconds) => seconds * SECOND),
});

export const lives = fc.record({
  warm: fc.constantFrom(false, false, false, true),
  steps: fc.array(steps, { minLength: 20, maxLength: 60, size: 'max' }),
});
export type Life = typeof lives extends fc.Arbitrary<infer T> ? T : never;

/** One change of the record or of the time. */
export interface Moment {
  readonly now: number;
  readonly event?: MemberEvent;
  readonly before: InstanceRecord;
  readonly record: InstanceRecord;
  readonly standing: DerivedMemberState;
}

const NEXT: Partial<Record<InstanceState, InstanceState>> = {
  pending: 'running',
  stopping: 'stopped',
  'shutting-down': 'terminated',
};

/** Plays a life. Reads and events show the truth of up to four minutes ago; `words` is the reason of every health answer. */
export const play = ({ warm, steps }: Life, words = 'checked'): readonly Moment[] => {
  let now = NOON;
  const tags: Record<string, string> = warm ? { [WARM_TAG]: 'true' } : {};
  let truth: InstanceDescription = { id: instanceId('i-1'), state: 'pending', launchedAt: now, tags };
  const history = [{ at: now, truth }];
  let record = newMemberRecord(truth, {}, now);
  const moments: Moment[] = [];
  const become = (state: InstanceState, more: Partial<InstanceDescription> = {}) => {
    truth = { ...truth, state, ...more };
    history.push({ at: now, truth });
  };
  const apply = (event?: MemberEvent) => {
    const before = record;
    if (event !== undefined) record = applyMemberEvent(record, event, now);
    const given = {
      ordered: record.destroyedByUs,
      standsBy: record.standby === true,
      proving: false,
      graceSeconds: 600,
      keepsStopped: true,
      ephemeral: false,
      beforeService: undefined,
    };
    moments.push({ now, event, before, record, standing: deriveMemberState(record, given, now) });
  };
  const read = (description: InstanceDescription) =>
    apply({ kind: 'read-shown', description, lostTags: false });
  const stop = (code: string) =>
    truth.state === 'running' && become('stopping', { stateReason: { code, message: '' } });
  apply();
  for (const [index, { kind, after, lag, proceeds }] of steps.entries()) {
    now += after;
    apply();
    const earlier = history.findLast(({ at }) => at <= Math.max(NOON, now - lag)) ?? { at: now, truth };
    const mayEnd = index > steps.length / 2;
    const isMember = record.warm === undefined;
    const next = NEXT[truth.state];
    if (proceeds && next) become(next);
    if (kind === 'stop' && isMember) stop('Client.UserInitiatedShutdown');
    if (kind === 'shut-down') stop('Client.InstanceInitiatedShutdown');
    if (kind === 'start' && truth.state === 'stopped' && (isMember || record.warm === 'ready')) {
      become('pending', { launchedAt: now, stateReason: undefined });
      const order = { kind: 'start', id: orderId('o-1'), instance: truth.id, at: now, reason: '' } as const;
      if (!isMember) apply({ kind: 'warm-started', order });
    }
    if (kind === 'terminate' && mayEnd && truth.state !== 'terminated') become('shutting-down');
    if (kind === 'read') read(truth);
    if (kind === 'late-read') read(earlier.truth);
    if (kind === 'repeat')
      apply(
        moments.findLast(({ event, now: at }) => event?.kind === 'read-shown' && now - at < MINUTE)?.event,
      );
    if (kind === 'miss') apply({ kind: 'read-missing' });
    if (kind === 'event') apply({ kind: 'ec2-event', event: { state: earlier.truth.state, at: earlier.at } });
    if (kind === 'order' && mayEnd) apply({ kind: 'termination-ordered' });
    if (kind === 'order' && mayEnd) apply({ kind: 'termination-judged', churnReason: 'surplus' });
    if (kind === 'read' && record.destroyedByUs && record.state === 'shutting-down')
      apply({ kind: 'termination-forced' });
    if (!isMember) continue;
    if (kind === 'report')
      apply(record.reported ? { kind: 'report-withdrawn' } : { kind: 'reported', at: now });
    if (kind === 'event') apply({ kind: 'scheduled', events: [{ code: 'instance-stop', at: now }] });
    if (kind === 'order' && !mayEnd) apply({ kind: 'move-refused', why: 'its drain failed' });
    if (kind === 'retain') apply({ kind: 'retained' });
    if (kind === 'unhealthy')
      apply({
        kind: 'stand-ins-assigned',
        marks: proceeds ? { standIn: 'usual' } : { hasStandIn: { cause: 'failed', size: 2 } },
      });
    if (kind === 'standby') apply({ kind: record.standby ? 'standby-ended' : 'standby-begun' });
    if (kind === 'silent')
      apply({
        kind: 'health-answer',
        report: {
          health: 'unknown',
          reason: words,
          unanswered: true,
          ...(now % 2_000 === 0 && { unstarted: { failures: 0 } }),
        },
      });
    if (kind === 'healthy' || kind === 'unhealthy' || kind === 'unknown')
      apply({
        kind: 'health-answer',
        report: { health: kind, reason: words, ...(kind === 'healthy' && { ownCheck: 'check' }) },
      });
  }
  return moments;
};
