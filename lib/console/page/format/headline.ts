import { plural } from '../../../core/text/plural.js';
import type { GroupSummary } from '../../protocol.js';
import { isGroupDown, needsAttention } from './group-status.js';

export interface FleetHeadline {
  readonly title: string;
  /** The fleet's totals. */
  readonly more: string;
}

/** The state of the fleet in one sentence. */
export const fleetHeadlineOf = (all: readonly GroupSummary[]): FleetHeadline => {
  if (all.length === 0) return { title: 'No groups yet', more: '' };
  const groups = all.filter(({ state }) => state.condition !== 'inactive');
  if (groups.length === 0) return { title: 'No group is watched', more: '' };
  const sum = (of: (group: GroupSummary) => number) => groups.reduce((total, group) => total + of(group), 0);
  const healthy = sum((group) => (group.unchecked ? 0 : group.healthy));
  const unchecked = sum((group) => (group.unchecked ? group.healthy : 0));
  const more = [
    (healthy > 0 || unchecked === 0) && plural(healthy, 'healthy instance'),
    unchecked > 0 && plural(unchecked, 'unchecked instance'),
    `${sum((group) => group.declared)} declared`,
  ];
  return { title: titleOf(groups), more: more.filter(Boolean).join(', ') };
};

const titleOf = (groups: readonly GroupSummary[]): string => {
  const all = groups.length;
  const unobserved = groups.filter((group) => group.unobserved);
  if (unobserved.length === all) return 'The fleet is not observed';
  const stacks = new Set(unobserved.map(({ id }) => id.slice(0, Math.max(0, id.lastIndexOf('/')))));
  if (stacks.size > 0 && !stacks.has('')) return `The fleet of ${[...stacks].join(', ')} is not observed`;
  const troubled = groups.filter(needsAttention).length;
  const down = groups.filter(isGroupDown).length;
  if (down > 0) {
    const others =
      troubled > down ? `, and ${plural(troubled - down, 'more needs', 'more need')} attention` : '';
    return `${plural(down, 'group is', 'groups are')} down${others}`;
  }
  if (troubled > 0) return `${plural(troubled, 'group needs', 'groups need')} attention`;
  const progressing = groups.filter(({ state }) => state.condition === 'progressing').length;
  const word = progressing === 0 ? 'converged' : 'progressing';
  if (all === 1) return `The group is ${word}`;
  if (progressing === 0 || progressing === all)
    return `${all === 2 ? 'Both' : `All ${all}`} groups are ${word}`;
  return `${progressing} of ${all} groups ${progressing === 1 ? 'is' : 'are'} ${word}`;
};
