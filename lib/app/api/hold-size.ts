import { InvalidInputError, RefusedError } from '../../core/base/errors.js';
import { baseRevision } from '../../core/revision/based-on.js';
import type { Scaling } from '../../core/spec/group-spec.js';
import { plural } from '../../core/text/plural.js';
import type { Committed, Params } from '../api-types.js';
import { type CommitPrecondition, holdsFor, StaleBasisError } from '../commit/basis.js';
import { requirePlannedGroup } from '../commit/require-planned.js';
import type { Runtime } from '../runtime.js';
import { limitsInForce } from '../window/limits-in-force.js';
import { command } from './command.js';
import { durationOf } from './lifecycle.js';
import { watchedGroup } from './require-group.js';

/** How long a manual size overrides the load by default. */
const HELD_FOR = '1h';

/**
 * Holds a group that tracks a load at one size for a time. This is not a commit: afterwards the load decides again.
 * @throws {RefusedError} for a size that `Scaling` does not allow now.
 */
export const holdSize = (
  runtime: Runtime,
  { ID, Size, For = HELD_FOR, Pretend, RequestId, BasedOn }: Params<'Group.SetSize'>,
  scaling: Scaling,
  basis: CommitPrecondition,
): Promise<Committed> =>
  command(runtime, {
    requestId: RequestId,
    read: () => watchedGroup(runtime, ID),
    decide: async (record) => {
      if (!holdsFor(basis, record)) throw new StaleBasisError(record.id);
      const now = runtime.clock.now();
      const { min, max } = limitsInForce(scaling, now) ?? scaling;
      if (Size < min || Size > max)
        throw new RefusedError(
          `group "${ID}" has ${min} to ${max} instances now, not ${Size}: Scaling says so`,
        );
      const until = now + durationOf(For);
      const words = `at ${plural(Size, 'instance')} until ${new Date(until).toISOString()}, whatever its load`;
      const answer = { ID, Plan: `Stays ${words}`, Changed: true, Destroys: 0, Warnings: [] };
      if (Pretend) return { answer: { ...answer, BasedOn: baseRevision(record) } };
      requirePlannedGroup(BasedOn, record, [answer.Plan]);
      return {
        change: { held: { size: Size, until } },
        answer,
        event: ['group.held', `set by a user: stays ${words}`],
      };
    },
  });

/** Rejects `For`: a committed size does not expire. */
export const refuseFor = ({ ID, For }: Params<'Group.SetSize'>): void => {
  if (For === undefined) return;
  const message = `group "${ID}" follows no load, so its size stays until somebody changes it: leave this out`;
  throw new InvalidInputError([{ path: 'For', message }]);
};
