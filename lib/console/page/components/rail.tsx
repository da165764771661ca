import { useEffect, useRef } from 'preact/hooks';
import { groupStatusBadge } from '../format/group-status.js';
import { hashOfRoute } from '../state/place.js';
import { MAX_SMALL_FLEET_GROUPS, selectedGroupId, shownGroups, sortedGroups } from '../state/store.js';
import { Glyph } from './glyph.js';
import { GroupFilter } from './group-filter.js';
import { GroupName } from './group-name.js';
import { CompactCellGrid } from './small-picture.js';

/** Scrolls the sidebar to the open group. `scrollIntoView` would also scroll the page. */
const showCurrent = (rail: HTMLElement | null): void => {
  const current = rail?.querySelector<HTMLElement>('[aria-current]');
  if (!rail || !current) return;
  const top = current.offsetTop - rail.scrollTop;
  if (top < 0 || top + current.offsetHeight > rail.clientHeight)
    rail.scrollTop = current.offsetTop - (rail.clientHeight - current.offsetHeight) / 2;
};

/** The list of all groups beside the open one, scrolled to that group. */
export const GroupSidebar = () => {
  const rail = useRef<HTMLElement>(null);
  useEffect(() => showCurrent(rail.current), [selectedGroupId.value]);
  return (
    <nav ref={rail} class="rail" aria-label="Groups">
      <a class="rail-all" href="#/">
        All groups
      </a>
      {sortedGroups.value.length > MAX_SMALL_FLEET_GROUPS ? <GroupFilter /> : null}
      <ul>
        {shownGroups.value.map((group) => {
          const { sign, tone, word } = groupStatusBadge(group);
          return (
            <li key={group.id}>
              <a
                href={hashOfRoute({ group: group.id })}
                aria-current={group.id === selectedGroupId.value ? 'page' : undefined}
              >
                <span class="rail-name">
                  <span class={tone} title={word}>
                    <Glyph sign={sign} />
                    <span class="unseen">{word}</span>
                  </span>
                  <strong>
                    <GroupName id={group.id} />
                  </strong>
                  <span class="soft">
                    {group.healthy}/{group.declared}
                  </span>
                </span>
                {group.picture === undefined || sortedGroups.value.length > MAX_SMALL_FLEET_GROUPS ? null : (
                  <CompactCellGrid zones={group.picture} group={group} isTight />
                )}
              </a>
            </li>
          );
        })}
      </ul>
    </nav>
  );
};
