import { InvalidInputError, RefusedError } from '../../core/base/errors.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isLiveMember } from '../../core/member/instance.js';
import { retainedInstanceIds } from '../../core/member/retained.js';
import { baseRevision } from '../../core/revision/based-on.js';
import { declaredSize, type ScalingSpec } from '../../core/spec/group-spec.js';
import { plural } from '../../core/text/plural.js';
import type { ApiParams, GroupCommitResult } from '../api-types.js';
import { type CommitPrecondition, GroupChangedMeanwhileError, isPreconditionMet } from '../commit/basis.js';
import { planEffects, requireGroupPlanCurrent } from '../commit/require-planned.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { revisionAtCurrentSize, sizeLimitsInForce } from '../window/limits-in-force.js';
import { runGroupCommand } from './command.js';
import { parsePositiveDuration } from './lifecycle.js';
import { requireWatchedGroup } from './require-group.js';

/** How long a manual size overrides the load by default. */
const DEFAULT_SIZE_PIN_DURATION = '1h';

/**
 * Pins the size of a group that tracks a load, for a time. This is not a commit: afterwards the load decides again.
 * @throws {RefusedError} for a size that `Scaling` does not allow now.
 */
export const pinGroupSize = (
  runtime: Runtime,
  {
    ID,
    Size,
    For = DEFAULT_SIZE_PIN_DURATION,
    Pretend,
    RequestId,
    BasedOn,
    Effects,
  }: ApiParams<'Group.SetSize'>,
  scaling: ScalingSpec,
  basis: CommitPrecondition,
): Promise<GroupCommitResult> =>
  runGroupCommand(runtime, {
    requestId: RequestId,
    read: () => requireWatchedGroup(runtime, ID),
    decide: async (record) => {
      if (!isPreconditionMet(basis, record)) throw new GroupChangedMeanwhileError(record.id);
      const now = runtime.clock.now();
      const { min, max } = sizeLimitsInForce(scaling, now) ?? scaling;
      if (Size < min || Size > max)
        throw new RefusedError(
          `group "${ID}" has ${min} to ${max} instances now, not ${Size}: Scaling says so`,
        );
      const until = now + parsePositiveDuration(For);
      const words = `at ${plural(Size, 'instance')} until ${new Date(until).toISOString()}, whatever its load`;
      // Instances beyond the size in force, such as a rollout's surge, leave in any case.
      const { allocation } = revisionAtCurrentSize(await loadRevision(runtime, record), now, record).spec;
      const filled = Math.min(declaredSize(allocation), await countMembersAndLaunches(runtime, record));
      const terminates = Math.max(0, filled - Size);
      const lines = [
        ...(terminates > 0
          ? [`Terminating ${plural(terminates, 'instance')} to reduce the group size to ${Size}`]
          : []),
        `Stays ${words}`,
      ];
      const effects = planEffects({ terminates });
      const answer = { ID, Plan: lines.join('\n'), Changed: true, Destroys: 0, Warnings: [] };
      if (Pretend) return { answer: { ...answer, BasedOn: baseRevision(record), Effects: effects } };
      requireGroupPlanCurrent(BasedOn, record, lines, { shown: Effects, now: effects });
      return {
        change: { held: { size: Size, until } },
        answer,
        event: ['group.held', `set by a user: stays ${words}`],
      };
    },
  });

/** Counts the instances that fill the group's size, without its warm pool and its retained instances. */
const countMembersAndLaunches = async ({ store }: Runtime, record: GroupRecord): Promise<number> => {
  const retained = retainedInstanceIds(record);
  const members = (await store.instances(record.id)).filter(
    (it) => isLiveMember(it) && it.warm === undefined && !retained.includes(it.id),
  );
  return record.orders.reduce(
    (sum, it) => sum + (it.kind === 'launch' && !it.warm ? it.count : 0),
    members.length,
  );
};

/**
 * Rejects the duration `For` in a request to resize a group that does not scale by load, because such a group's size does not
 * expire.
 */
export const rejectSizeDuration = ({ ID, For }: ApiParams<'Group.SetSize'>): void => {
  if (For === undefined) return;
  const message = `group "${ID}" follows no load, so its size stays until somebody changes it: leave this out`;
  throw new InvalidInputError([{ path: 'For', message }]);
};
