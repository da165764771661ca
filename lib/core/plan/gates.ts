import type { InstanceId, Instant } from '../base/ids.js';
import { freezeInForce } from '../group/freeze.js';
import type { GroupRecord } from '../group/group-record.js';
import type { MaintenanceState } from '../group/observation.js';
import type { Classified } from '../member/classify.js';
import { asideText } from '../member/set-aside.js';
import type { SkippedAction } from '../plan.js';
import { isHeld, isRolling, type Rollout } from '../rollout.js';
import { plural } from '../text/plural.js';
import type { BreakerState } from './breaker.js';

/** A condition that can hold a replacement back, apart from the budget and the quorum. */
export type Gate = 'protection' | 'zone' | 'successor' | 'rollout' | 'breaker' | 'window';

/**
 * Every reason to replace a member, and the gates that apply to it (docs/internals/protocol.md#why-a-member-is-replaced). An evacuation has no `zone`
 * gate, because it only moves members that have a place elsewhere.
 */
export const GATES = {
  named: [],
  standby: [],
  advice: ['protection', 'zone', 'successor', 'breaker', 'window'],
  interface: ['protection', 'zone', 'successor', 'rollout', 'breaker', 'window'],
  lifetime: ['protection', 'zone', 'successor', 'rollout', 'breaker', 'window'],
  'spot-exchange': ['protection', 'rollout', 'breaker', 'window'],
  evacuation: ['protection', 'successor'],
  rollout: ['protection', 'zone', 'successor', 'window'],
  repair: ['zone', 'breaker'],
} as const satisfies Record<string, readonly Gate[]>;

export type ReplacementCause = keyof typeof GATES;

/** The parts of a `Situation` that gates read. A gate whose part is absent is open, so a caller can check a subset. */
interface GateFacts {
  readonly zones?: { readonly irreplaceable: ReadonlyMap<InstanceId, string> };
  readonly stranded?: (member: Classified['member']) => string | undefined;
  readonly roll?: { readonly rollout: Rollout };
  readonly breaker?: BreakerState;
  readonly observed?: { readonly window?: MaintenanceState };
}

/** An opportunistic rollout replaces nothing: it needs the replacements of other causes to try its revision. */
const isReplacing = (rollout: Rollout | undefined): boolean => isRolling(rollout) && !rollout.opportunistic;

export const WINDOW_CLOSED = 'its maintenance window is closed';

const WHY_CLOSED: Readonly<
  Record<Gate, (facts: GateFacts, entry?: Classified) => string | false | undefined>
> = {
  protection: (_, entry) => entry?.protection && `it is ${asideText(entry.protection)}`,
  zone: ({ zones }, entry) => entry && zones?.irreplaceable.get(entry.member.id),
  successor: ({ stranded }, entry) => entry && stranded?.(entry.member),
  rollout: ({ roll }) => (isReplacing(roll?.rollout) || isHeld(roll?.rollout)) && 'a rollout is open',
  breaker: ({ breaker }) => breaker?.holding && `breaker: ${breaker.breaker.reason ?? 'tripped'}`,
  window: ({ observed }) => observed?.window?.open === false && WINDOW_CLOSED,
};

/** The first gate that holds back a replacement for this cause. Without `entry`, only the gates of the whole group count. */
export const closedGate = (
  cause: ReplacementCause,
  facts: GateFacts,
  entry?: Classified,
): { readonly gate: Gate; readonly why: string } | undefined => {
  for (const gate of GATES[cause]) {
    const why = WHY_CLOSED[gate](facts, entry);
    if (why) return { gate, why };
  }
  return undefined;
};

export type Hold = Pick<SkippedAction, 'why' | 'cause'>;

/** Why a plan may not act at all; `undefined` when it may. An instance that awaits adoption may hold any place. */
export const heldBack = (group: GroupRecord, now: Instant): Hold | undefined => {
  const freeze = freezeInForce(group, now);
  if (freeze !== undefined) return { why: `frozen: ${freeze.reason}`, cause: { kind: 'frozen' } };
  const { length } = group.adopting;
  return length === 0
    ? undefined
    : { why: `it waits for EC2 to show ${plural(length, 'instance')} that it adopts` };
};
