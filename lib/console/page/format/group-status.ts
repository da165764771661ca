import type { GroupStateSummary, GroupSummary } from '../../protocol.js';
import type { ColorTone } from './bucket.js';

/** The name of an icon that `Glyph` draws. */
export type IconName =
  | 'check'
  | 'turn'
  | 'cross'
  | 'alert'
  | 'pause'
  | 'frost'
  | 'dash'
  | 'plus'
  | 'down'
  | 'question'
  | 'star'
  | 'dot'
  | 'half';

export interface StatusBadge {
  readonly word: string;
  readonly tone: ColorTone;
  readonly sign: IconName;
}

type Look = Omit<StatusBadge, 'word'>;

const BY_CONDITION: Readonly<Record<GroupStateSummary['condition'] | 'notice', Look>> = {
  notice: { tone: 'still', sign: 'alert' },
  ok: { tone: 'good', sign: 'check' },
  progressing: { tone: 'busy', sign: 'turn' },
  blocked: { tone: 'bad', sign: 'cross' },
  warning: { tone: 'doubt', sign: 'alert' },
  inactive: { tone: 'still', sign: 'dash' },
};

/** The colours and icons of notices, and of states that need a person although nothing has failed. */
const BY_NAME: ReadonlyMap<string, Look> = new Map([
  ['awaiting approval', { tone: 'doubt', sign: 'pause' }],
  ['rollout stopped', { tone: 'doubt', sign: 'pause' }],
  ['not observed', { tone: 'doubt', sign: 'question' }],
  ['rolled back', { tone: 'doubt', sign: 'alert' }],
  ['frozen', { tone: 'doubt', sign: 'frost' }],
  ['freeze', { tone: 'busy', sign: 'frost' }],
  ['evacuation', { tone: 'doubt', sign: 'alert' }],
]);

/** Chooses the colour and the icon of a state or a problem. Its name is shown as the API reports it. */
export const statusBadgeOf = (name: string, condition: keyof typeof BY_CONDITION): StatusBadge => ({
  word: name,
  ...(BY_NAME.get(name) ?? BY_CONDITION[condition]),
});

/** Returns a group's status label, colour and icon. An outage or a failover takes precedence over the group's activity. */
export const groupStatusBadge = ({ state }: Pick<GroupSummary, 'state'>): StatusBadge => {
  if (state.hasNoPrimary)
    return statusBadgeOf('no primary', state.condition === 'blocked' ? 'blocked' : 'warning');
  if (state.outage === undefined) return statusBadgeOf(state.name, state.condition);
  return statusBadgeOf(
    state.outage,
    isGroupDown({ state }) || state.condition === 'blocked' ? 'blocked' : 'warning',
  );
};

export const isGroupDown = ({ state }: Pick<GroupSummary, 'state'>): boolean =>
  state.outage !== undefined && state.outage !== 'may be down';

export const needsAttention = ({ state }: GroupSummary): boolean =>
  (state.rank ?? state.outage) !== undefined;

const ORDER: readonly GroupStateSummary['condition'][] = [
  'blocked',
  'warning',
  'progressing',
  'ok',
  'inactive',
];

/** Sorts groups: those that are down first, then by condition, then by the worst problem, then by name. */
export const sortGroupsByAttention = (groups: readonly GroupSummary[]): readonly GroupSummary[] =>
  [...groups].sort(
    (a, b) =>
      Number(isGroupDown(b)) - Number(isGroupDown(a)) ||
      ORDER.indexOf(a.state.condition) - ORDER.indexOf(b.state.condition) ||
      rankOf(a) - rankOf(b) ||
      (a.id < b.id ? -1 : 1),
  );

const rankOf = ({ state }: GroupSummary): number => state.rank ?? Number.MAX_SAFE_INTEGER;
