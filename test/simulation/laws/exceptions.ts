/** Every case that the laws leave out, each with its reason. */

import type { PlanWithInput } from '../../../lib/app/runtime.js';
import type { Instant } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { GroupStatus } from '../../../lib/core/group/group-status.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { Plan } from '../../../lib/core/plan.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { hasLoadChanged } from '../../../lib/core/scaling/load-changed.js';
import { marked } from '../../support/planner/planner-orders.js';

const hasChangedFallback = (before: GroupRecord, { steady, revision }: GroupRecord): boolean =>
  steady?.number !== before.steady?.number && steady?.number !== revision;

/** FIXED POINT and TIMER are about a pass that has done all that it wanted, and has left the group to its timer. */
export const isAtRest = ({ plan, now, group }: PlanWithInput, stored: GroupRecord): boolean =>
  plan.lookAgainAt > now &&
  // A pass that changes the fallback after its plan brings the timer forward, and the next pass is judged.
  !(hasChangedFallback(group, stored) && stored.lookAgainAt < plan.lookAgainAt) &&
  // A throttled pass, or one without a turn to launch, delays its timer on purpose.
  stored.throttles === 0 &&
  // A command has come in since the plan, and its pass follows.
  stored.wake === stored.seen &&
  stored.revision === group.revision &&
  stored.watch === group.watch;

/**
 * TIMER: a member whose start is on order counts as launched now. A simulated launch can take no time, so its instance is then just
 * as old, and their order changes a millisecond later.
 */
export const hasAgeTie = ({ observed, now }: PlanWithInput, { orders }: GroupRecord): boolean =>
  orders.some(({ kind }) => kind === 'start') &&
  observed.members.some(({ launchedAt, warm }) => launchedAt === now && warm === undefined);

/** The members as the pass left them. The table lacks their latest health reasons, and may have hooks that began without the lease. */
export const membersAfter = ({ observed, plan }: PlanWithInput): readonly InstanceRecord[] =>
  marked(observed.members, plan);

/** A rollout's line has the total of the phase in which the plan began. Its state machine's next step updates it. */
export const comparableLines = ({ reasons, reasonTags }: Plan): string =>
  reasons.filter((_, at) => reasonTags[at]?.kind !== 'rollout').join('; ');

/** The sweep follows a load: it computes the size again each minute, and wakes the group when that differs. */
export const isWokenForLoad =
  ({ observed: { totals, ruleAlarms } }: PlanWithInput, { status: { load } }: GroupRecord) =>
  (at: Instant): boolean =>
    load !== undefined && totals !== undefined && hasLoadChanged(load, { totals, alarms: ruleAlarms }, at);

/** A poll is a minute, so a poke may rightly be first to see what a nearer timer is for. */
const POLL_MS = 65_000;

/** POKE is about an idle group. */
export const isIdle = (group: GroupRecord, now: Instant): boolean =>
  group.watch === 'watched' &&
  group.lease === undefined &&
  group.orders.length === 0 &&
  group.wake === group.seen &&
  group.lookAgainAt > now + POLL_MS &&
  // A running rollout is paced by its state machine.
  !isRolloutRunning(group.rollout) &&
  // A forecast reads a metric that changes each minute.
  group.status.learned === undefined;

/** The sweep needs two rounds to learn the result of a health check. Before that, a poke rightly sees news first. */
export const SETTLED_MS = 130_000;

/** The status without its words, and without the times that its readers compare with the present themselves. */
export const comparableStatus = ({
  reasons,
  reasonTags,
  waits,
  load,
  overriddenUntil,
  sendsTimer,
  ...status
}: GroupStatus): string =>
  JSON.stringify(
    {
      ...status,
      lines: reasons.length,
      waits: waits?.map(({ cause, reason }) => `${cause} ${reason}`),
      size: load?.scaled.size,
      held: load?.held,
    },
    (key, value) => (key === 'why' ? undefined : value),
  );
