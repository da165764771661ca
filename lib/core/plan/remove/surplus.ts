import type { LogicalId } from '../../base/ids.js';
import type { Classified } from '../../member/classify.js';
import { asideText } from '../../member/set-aside.js';
import { hangsInShutdown, hasReturned, isReportedEnding } from '../../member/standing.js';
import type { SkippedAction } from '../../plan.js';
import { scaleInLimit } from '../../scaling/scale-in-step.js';
import { declaredSize } from '../../spec/group-spec.js';
import { providerName } from '../../spec/instance-plugin.js';
import type { Situation } from '../situation.js';
import { blocked, deferred, inBucket, sizeOf } from '../situation.js';
import { marketOf } from '../spot/spot-markets.js';
import { isExchanging, preferredForScaleIn } from '../spot/spot-stand-ins.js';
import { isStandIn, removalOrder } from './removal-order.js';
import type { Removal } from './replacements.js';
import { withBudget } from './replacements.js';
import { waitsForRunners } from './shrinking.js';

interface Surplus {
  readonly wanted: readonly Removal[];
  readonly undone: readonly SkippedAction[];
}

/** The members beyond what the group declares. */
export const surplusOf = (situation: Situation, present: readonly Classified[]): Surplus =>
  (situation.spec.allocation.kind === 'size' ? surplusCattle : surplusPets)(situation, present);

/** Counts only members that EC2 shows. An absent member may be gone, and a healthy one would then be terminated needlessly. */
const surplusCattle = (situation: Situation, present: readonly Classified[]): Surplus => {
  const { repair } = situation.spec;
  const size = declaredSize(situation.spec.allocation);
  const shown = present.filter((entry) => entry.bucket !== 'absent' && !endsByItself(entry, situation));
  const tagged = shown.filter((entry) => !entry.member.untagged);
  const removable = tagged.filter((entry) => entry.protection === undefined);
  const unwell = tagged.filter((entry) => entry.bucket === 'unhealthy').length;
  // A stand-in is not surplus until it is healthy, even while its rollout is held.
  const standIns = isExchanging(situation, shown)
    ? 1
    : shown.filter((entry) => isStandIn(entry) || isReturning(entry)).length;
  const excess = Math.max(0, shown.length - standIns - size);
  // Unhealthy members are removed first, so some can be waiting for stand-ins only if they make up the whole excess.
  const mayStandIn = repair.launchFirst && repair.enabled && excess <= unwell;
  const room = situation.budget.ceiling - sizeOf(situation);
  const tooMany = mayStandIn ? Math.max(0, excess - room) : excess;
  const runners = waitsForRunners(situation);
  const due = Math.min(tooMany, Math.max(0, shown.length - (runners?.keeps ?? 0)));
  const count = Math.min(due, scaleInStep(situation, shown.length));
  const undone: SkippedAction[] = [];
  if (runners !== undefined && due < tooMany) {
    const until = new Date(runners.until).toISOString();
    undone.push(
      deferred(`destroy ${tooMany - due} more`, `runners may finish until ${until} (ScaleInTimeout)`),
    );
  }
  if (count < due) undone.push(deferred(`destroy ${due - count} more`, 'it scales in step by step'));
  const unshown = Math.min(present.length - shown.length, present.length - size);
  if (unshown > 0)
    undone.push(
      deferred(
        `destroy ${unshown} more`,
        `${providerName(situation.spec)} does not show as many, but they may still be running`,
      ),
    );
  const kept = Math.min(count, tagged.length) - removable.length;
  const guarded = tagged.find(({ protection }) => protection !== undefined)?.protection;
  if (kept > 0 && guarded !== undefined)
    undone.push(deferred(`destroy ${kept} more`, `${guarded.instance} is ${asideText(guarded)}`));
  if (count > tagged.length)
    undone.push(
      blocked(
        `destroy ${count - tagged.length} more`,
        'the rest lost their holdfast.stack or infrakit.group tag',
        { kind: 'tags-lost' },
      ),
    );
  if (count === 0) return { wanted: [], undone };
  const wanted = removalOrder(removable, preferredForScaleIn(situation, removable))
    .slice(0, count)
    .map((entry) => ({
      entry,
      reason: withBudget(
        situation,
        `${present.length} present, ${size} declared (${describe(entry, situation)})`,
      ),
    }));
  return { wanted, undone };
};

/** An event reported the termination of a member that a scale-in may not choose. Counting it would cost a healthy member instead. */
const endsByItself = ({ member, protection }: Classified, { now }: Situation): boolean =>
  (member.untagged || protection !== undefined) && isReportedEnding(member, now);

/** The member was restarted. Its stand-in is not surplus until the member is healthy again. */
const isReturning = ({ member, bucket, pastGrace }: Classified): boolean =>
  hasReturned(member) && bucket !== 'healthy' && !pastGrace;

/** Pets that are no longer declared, and all but the best of several members with one logical ID. */
const surplusPets = (situation: Situation, present: readonly Classified[]): Surplus => {
  const kept = keepers(situation, present);
  const undone: SkippedAction[] = [];
  const wanted: Removal[] = [];
  for (const entry of present) {
    const { logicalId, id } = entry.member;
    if (logicalId === undefined) {
      const why = 'it has no infrakit.logical_id: terminate it manually, or name it to destroy it';
      undone.push(blocked(`place ${id}`, why, { kind: 'no-logical-id', resource: id }));
      continue;
    }
    const keeper = kept.get(logicalId);
    if (keeper === entry) continue;
    const why = keeper
      ? `${keeper.member.id} also has ${logicalId}`
      : `${logicalId} is not declared any more`;
    // Protection does not apply to a duplicate: that is a fault, not a scale-in.
    const { protection } = keeper === undefined ? entry : {};
    wanted.push({
      entry,
      reason: withBudget(situation, why),
      ...(protection === undefined
        ? {}
        : { held: deferred(`destroy ${id}`, `it is ${asideText(protection)}`) }),
    });
  }
  return { wanted, undone };
};

/** Among several members with one logical ID, the one likeliest to be in service keeps the place; then the oldest. */
const KEEPING: readonly Classified['bucket'][] = ['healthy', 'unknown', 'booting', 'unhealthy', 'absent'];

/** For each declared logical ID the member that keeps the place; members come oldest first. */
const keepers = (
  situation: Situation,
  present: readonly Classified[],
): ReadonlyMap<LogicalId, Classified> => {
  const best = new Map<LogicalId, Classified>();
  for (const entry of present) {
    const slot = entry.member.logicalId;
    if (slot === undefined || !situation.declared.has(slot)) continue;
    const other = best.get(slot);
    if (other === undefined || KEEPING.indexOf(entry.bucket) < KEEPING.indexOf(other.bucket))
      best.set(slot, entry);
  }
  return best;
};

const describe = (entry: Classified, { spec }: Situation): string => {
  const config = entry.adoptedAsIs ? 'adopted with another config' : 'up to date';
  const market = spec.spot === undefined ? undefined : marketOf(entry);
  return [entry.outdated ? 'outdated' : config, entry.bucket, entry.member.zone, market]
    .filter(Boolean)
    .join(', ');
};

/**
 * How many surplus members may be terminated now. A size that a user has confirmed applies at once. With `Scaling`, a step is limited
 * by `scaleInLimit` of the current size, and the next step waits until EC2 has terminated these, or they hang.
 */
const scaleInStep = (situation: Situation, present: number): number => {
  const { spec } = situation;
  if (spec.scaling === undefined) return Number.POSITIVE_INFINITY;
  const going = [...inBucket(situation, 'leaving'), ...inBucket(situation, 'ending')].filter(
    ({ member, bucket }) =>
      bucket === 'leaving' || (member.destroyedByUs && !hangsInShutdown(member, situation.now)),
  ).length;
  return Math.max(0, scaleInLimit(spec, present + going) - going);
};
