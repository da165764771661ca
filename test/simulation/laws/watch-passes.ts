import type { PlanWithInput } from '../../../lib/app/runtime.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { Checks } from '../witnesses/checks.js';
import { hasAgeTie, isAtRest, isWokenForLoad, membersAfter } from './exceptions.js';
import { breaksAccount, breaksFixedPoint, breaksTimer, observedLater } from './plan-laws.js';

/** Checks the laws of a plan when its pass has stored the result. */
export const watchPasses = ({ check, skip }: Checks) => {
  const last = new Map<string, PlanWithInput>();
  const keyOf = (id: string, fence: number) => `${id} ${fence}`;
  const judge = (planned: PlanWithInput, record: GroupRecord): void => {
    const { group, revision, observed, plan, now } = planned;
    const holds = (rule: 'fixpoint' | 'timer' | 'accounted', why: string | undefined) =>
      check(rule, why === undefined, () => `"${group.id}": ${why}`);
    holds('accounted', breaksAccount({ group, revision, observedAt: () => observed }, plan, now));
    if (!isAtRest(planned, record)) {
      skip('fixpoint', 'timer');
      return;
    }
    const members = membersAfter(planned);
    // The next pass reads the revision that this pass has made the steady one.
    const steady = record.steady?.number === group.steady?.number ? {} : { steady: revision };
    const next = { ...observed, ...steady, members };
    const stored = { group: record, revision, observedAt: observedLater(revision, next) };
    holds('fixpoint', breaksFixedPoint(stored, plan, now));
    if (hasAgeTie(planned, record)) skip('timer');
    else holds('timer', breaksTimer(stored, plan, now, record.lookAgainAt, isWokenForLoad(planned, record)));
  };
  return {
    onPlan: (planned: PlanWithInput): void =>
      void last.set(keyOf(planned.group.id, planned.group.fence), planned),
    watchStore: (store: GroupStore): GroupStore => ({
      ...store,
      update: async (id, change, condition) => {
        const record = await store.update(id, change, condition);
        const key = keyOf(id, record.fence);
        const planned = change.digest === undefined ? undefined : last.get(key);
        if (planned === undefined) return record;
        last.delete(key);
        judge(planned, record);
        return record;
      },
    }),
  };
};
