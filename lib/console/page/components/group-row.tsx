import type { GroupSummary } from '../../protocol.js';
import { groupStatus } from '../format/group-status.js';
import { agoText } from '../format/time.js';
import { hashOf } from '../state/place.js';
import { now } from '../state/store.js';
import { Glyph } from './glyph.js';
import { GroupState } from './group-state.js';
import { MessageText } from './message-text.js';
import { SmallPicture } from './small-picture.js';
import { WaitText } from './waits.js';

interface GroupProps {
  readonly group: GroupSummary;
}

/** A group in a small fleet, with all its squares. The status above it has the cause of a problem. */
export const Band = ({ group }: GroupProps) => (
  <a class="band" href={hashOf({ group: group.id })}>
    <span class="band-name">
      <strong>{group.id}</strong>
      <GroupState group={group} />
    </span>
    <span class="band-picture">
      {group.picture === undefined ? (
        <span class="soft">Loading…</span>
      ) : (
        <SmallPicture zones={group.picture} group={group.id} />
      )}
      <Why group={group} />
    </span>
    <Launches group={group} />
    <Healthy group={group} />
  </a>
);

/** A group in a large fleet that is not converged. */
export const Row = ({ group }: GroupProps) => (
  <a class="row" href={hashOf({ group: group.id })}>
    <strong>{group.id}</strong>
    <GroupState group={group} />
    <span class="row-facts">
      <Why group={group} />
      <Launches group={group} />
    </span>
    {group.picture === undefined ? <span /> : <SmallPicture zones={group.picture} group={group.id} isTight />}
    <Healthy group={group} />
  </a>
);

/** A group in a large fleet that needs nothing. */
export const Tile = ({ group }: GroupProps) => {
  const { sign, tone, word } = groupStatus(group);
  return (
    <a
      class="tile"
      href={hashOf({ group: group.id })}
      title={[`${group.id}: ${word}`, ...launchFacts(group, now.peek())].join('\n')}
    >
      <span class={tone}>
        <Glyph sign={sign} />
        <span class="unseen">{word}</span>
      </span>
      <span class="tile-name">{group.id}</span>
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
      {wait === undefined ? null : <WaitText {...wait} />}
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
    `revision ${revision}${changedAt === undefined ? '' : ` · changed ${agoText(changedAt, at)}`}`,
  ].filter(Boolean);
};

const Launches = ({ group }: GroupProps) => (
  <span class="launches soft">
    {launchFacts(group, now.value).map((fact) => (
      <span key={fact}>{fact}</span>
    ))}
  </span>
);

const Healthy = ({ group: { healthy, declared } }: GroupProps) => (
  <span class="band-healthy">
    <b>
      {healthy}/{declared}
    </b>{' '}
    <span class="soft">healthy</span>
  </span>
);
