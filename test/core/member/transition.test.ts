import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isLiveState, isStoppingOrStopped } from '../../../lib/core/member/instance.js';
import { applyMemberEvent } from '../../../lib/core/member/transition.js';
import { markVerifiedMembersHealthy } from '../../../lib/core/rollout/prove.js';
import { booting, MINUTE, NOON, rolloutOf, specOf, unknown } from '../../support/planner/planner-samples.js';
import { lives, type Moment, play } from './lives.js';

const RUNS = { seed: 29, numRuns: 600 };

/** Checks a law on many lives. The law returns how often it applied, so that one which never applies fails. */
const holds = (law: (moments: readonly Moment[]) => number) => {
  let applied = 0;
  fc.assert(
    fc.property(lives, (life) => {
      applied += law(play(life));
    }),
    RUNS,
  );
  expect(applied).toBeGreaterThan(20);
};

const readOf = ({ event }: Moment) => (event?.kind === 'read-shown' ? event.description : undefined);

describe('with late, repeated and reordered reads, transition never', () => {
  it('revives a member that EC2 has listed as terminating', () =>
    holds((moments) => {
      const ended = moments.filter(({ before }) => !isLiveState(before.state));
      for (const { before, record, standing } of ended) {
        expect([before.state, 'terminated']).toContain(record.state);
        expect(standing.service).toBe('no');
      }
      return ended.length;
    }));

  it('changes a record for a read from before the last known start', () =>
    holds((moments) => {
      let lastStart = 0;
      let old = 0;
      for (const moment of moments) {
        const read = readOf(moment);
        if (read === undefined || !isLiveState(moment.before.state)) continue;
        if (read.launchedAt < lastStart) {
          old += 1;
          expect(moment.record).toEqual(moment.before);
        }
        lastStart = Math.max(lastStart, read.launchedAt);
      }
      return old;
    }));

  it('moves a stopped member back to stopping without a start', () =>
    holds((moments) => {
      const late = moments.filter((moment) => {
        const read = readOf(moment);
        const { state, stopSeen } = moment.before;
        return state === 'stopped' && read?.state === 'stopping' && read.launchedAt === stopSeen?.launchedAt;
      });
      for (const { record } of late) expect(record.state).toBe('stopped');
      return late.length;
    }));

  it('counts a member as in service without a healthy check since its last start or standby', () =>
    holds((moments) => {
      let lastStart = NOON;
      let healthyAt = 0;
      for (const moment of moments) {
        const { event, before, standing, now } = moment;
        lastStart = Math.max(lastStart, readOf(moment)?.launchedAt ?? 0);
        if (isStoppingOrStopped(before.state) || event?.kind === 'standby-ended') lastStart = now;
        if (event?.kind === 'health-answer') healthyAt = event.report.health === 'healthy' ? now : 0;
        if (standing.service === 'yes') expect(healthyAt).toBeGreaterThanOrEqual(lastStart);
      }
      return moments.filter(({ standing, record }) => standing.service === 'yes' && record.startedAgainAt)
        .length;
    }));

  it('changes a record when a read is repeated at once', () =>
    holds((moments) => {
      const reads = moments.filter(readOf);
      for (const { record, event, now } of reads)
        expect(event && applyMemberEvent(record, event, now)).toBe(record);
      return reads.length;
    }));

  it.each(['stopped', 'booting', 'started again, not checked yet'])(
    'treats the reason "%s" as a state',
    (words) => {
      const told = (moments: readonly Moment[]) =>
        JSON.stringify(moments.map(({ record, standing }) => [{ ...record, healthReason: '' }, standing]));
      fc.assert(
        fc.property(lives, (life) => told(play(life, words)) === told(play(life))),
        { ...RUNS, numRuns: 200 },
      );
    },
  );
});

describe('a restart', () => {
  const restarted = (record: ReturnType<typeof unknown>) => {
    const description = { id: record.id, state: 'running', launchedAt: NOON, tags: {} } as const;
    return applyMemberEvent(record, { kind: 'read-shown', description, lostTags: false }, NOON);
  };

  it("restarts an unhealthy member's grace period", () => {
    const record = restarted(unknown('i-1', MINUTE, { sickSince: NOON - 9 * MINUTE }));
    const report = { health: 'unhealthy', reason: 'starting' } as const;
    expect(applyMemberEvent(record, { kind: 'health-answer', report }, NOON + MINUTE).healthSince).toBe(
      NOON + MINUTE,
    );
  });

  it("invalidates a member's rollout checks until the next check", () => {
    const rollout = rolloutOf();
    const checks = {
      at: NOON - MINUTE,
      health: 'healthy',
      reason: 'ok',
      healthy: 1,
      healthySince: NOON - MINUTE,
    } as const;
    const member = booting('i-1', 5 * MINUTE, { proving: rollout.id, checks });
    const proved = (record: typeof member) =>
      markVerifiedMembersHealthy([record], rollout, specOf({}).updating, NOON).changed.length;
    expect(proved(member)).toBe(1);
    expect(proved({ ...member, state: 'stopped' })).toBe(0);
    expect(proved(restarted(member))).toBe(0);
    expect(proved({ ...restarted(member), checks: { ...checks, at: NOON } })).toBe(1);
  });
});
