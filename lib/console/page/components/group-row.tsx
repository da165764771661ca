import type { GroupSummary } from '../../protocol.js';
import { statusWord } from '../format/bucket.js';
import { groupStatusBadge } from '../format/group-status.js';
import { timeAgoText } from '../format/time.js';
import { hashOfRoute } from '../state/place.js';
import { controlPlaneTime } from '../state/store.js';
import { Glyph } from './glyph.js';
import { GroupStateLabel } from './group-state.js';
import { MessageText } from './message-text.js';
import { CompactCellGrid } from './small-picture.js';
import { PendingWorkText } from './waits.js';

interface GroupProps {
  readonly group: GroupSummary;
}

/**
 * A group's row in a small fleet, with a square for every instance. It omits the cause of a problem, which the status list above
 * shows.
 */
export const SmallFleetGroupRow = ({ group }: GroupProps) => (
  <a class="band" href={hashOfRoute({ group: group.id })}>
    <span class="band-name">
      <strong>{group.id}</strong>
      <GroupStateLabel group={group} />
    </span>
    <span class="band-picture">
      {group.picture === undefined ? (
        <span class="soft">Loading…</span>
      ) : (
        <CompactCellGrid zones={group.picture} group={group} />
      )}
      <Why group={group} />
    </span>
    <Launches group={group} />
    <Healthy group={group} />
  </a>
);

/** The row of a group that is not converged, in a large fleet. */
export const GroupRow = ({ group }: GroupProps) => (
  <a class="row" href={hashOfRoute({ group: group.id })}>
    <strong>{group.id}</strong>
    <GroupStateLabel group={group} />
    <span class="row-facts">
      <Why group={group} />
      <Launches group={group} />
    </span>
    {group.picture === undefined ? <span /> : <CompactCellGrid zones={group.picture} group={group} isTight />}
    <Healthy group={group} />
  </a>
);

/** The tile of a group that needs no attention, in a large fleet. */
export const GroupTile = ({ group }: GroupProps) => {
  const { sign, tone, word } = groupStatusBadge(group);
  return (
    <a
      class="tile"
      href={hashOfRoute({ group: group.id })}
      title={[`${group.id}: ${word}`, ...launchFacts(group, controlPlaneTime.peek())].join('\n')}
    >
      <span class={tone}>
        <Glyph sign={sign} />
        <span class="unseen">{word}</span>
      </span>
      <span class="tile-name">{group.id}</span>
      {group.unchecked ? <span class="chip still">unchecked</span> : null}
      {group.frozen ? <span class="chip busy">frozen</span> : null}
      <span class="soft">
        {group.healthy === group.declared ? group.declared : `${group.healthy}/${group.declared}`}
      </span>
    </a>
  );
};

/** Shows why a progressing group is waiting. The cause of a problem is on its card. */
const Why = ({ group }: GroupProps) => {
  const { cause, condition } = group.state;
  const wait =
    condition === 'progressing' ? group.waits?.find(({ why }) => !cause?.includes(why)) : undefined;
  if ((cause ?? wait) === undefined || group.state.rank !== undefined) return null;
  return (
    <span class="why soft">
      {cause === undefined ? null : <MessageText text={wait === undefined ? cause : `${cause}. `} />}
      {wait === undefined ? null : <PendingWorkText {...wait} />}
    </span>
  );
};

const listText = (names: readonly string[]): string =>
  names.length > 2 ? `${names[0]} and ${names.length - 1} more` : names.join(', ');

/** The image and the type, then the revision and its age. */
const launchFacts = ({ launches }: GroupSummary, at: number): readonly string[] => {
  if (launches === undefined) return [];
  const { images, types, revision, changedAt } = launches;
  return [
    [listText(images), listText(types)].filter(Boolean).join(' · '),
    `revision ${revision}${changedAt === undefined ? '' : ` · changed ${timeAgoText(changedAt, at)}`}`,
  ].filter(Boolean);
};

const Launches = ({ group }: GroupProps) => (
  <span class="launches soft">
    {launchFacts(group, controlPlaneTime.value).map((fact) => (
      <span key={fact}>{fact}</span>
    ))}
  </span>
);

/** The count of healthy instances. Holdfast knows none for a group that it does not watch. */
const Healthy = ({ group }: GroupProps) =>
  group.state.condition === 'inactive' ? null : (
    <span class="band-healthy">
      <b>
        {group.healthy}/{group.declared}
      </b>{' '}
      <span class="soft">{statusWord('healthy', group)}</span>
    </span>
  );
