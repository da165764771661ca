import type { ComponentChildren } from 'preact';
import { plural } from '../../../core/text/plural.js';
import type { GroupSummary } from '../../protocol.js';
import { needsAttention } from '../format/group-status.js';
import { fleetHeadlineOf } from '../format/headline.js';
import {
  attentionItems,
  groupFilter,
  MAX_SMALL_FLEET_GROUPS,
  shownGroups,
  sortedGroups,
} from '../state/store.js';
import { AttentionList } from './attention-list.js';
import { EmptyFleet } from './empty-fleet.js';
import { GroupFilter } from './group-filter.js';
import { GroupRow, GroupTile, SmallFleetGroupRow } from './group-row.js';
import { HistoryChart } from './history-chart.js';

/** The fleet's status, then every group, worst first. */
export const FleetPage = () => {
  const groups = sortedGroups.value;
  if (groups.length === 0) return <EmptyFleet />;
  return (
    <>
      <Headline groups={groups} />
      <AttentionList items={attentionItems.value} />
      {groups.length > MAX_SMALL_FLEET_GROUPS ? <ManyGroups /> : <FewGroups groups={groups} />}
      <div class="fleet-history">
        <HistoryChart lanes={groups.map(({ id, marks = [] }) => ({ group: id, marks }))} isNamed />
      </div>
    </>
  );
};

const Headline = ({ groups }: { readonly groups: readonly GroupSummary[] }) => {
  const { title, more } = fleetHeadlineOf(groups);
  return (
    <div class="headline">
      <h1>{title}</h1>
      <p class="soft">{more}</p>
    </div>
  );
};

const FewGroups = ({ groups }: { readonly groups: readonly GroupSummary[] }) => (
  <ul class="bands">
    {groups.map((group) => (
      <li key={group.id}>
        <SmallFleetGroupRow group={group} />
      </li>
    ))}
  </ul>
);

/** The list of a large fleet. Groups that need attention or are progressing get a row each; the others are tiles. */
const ManyGroups = () => {
  const shown = shownGroups.value;
  const troubled = shown.filter(needsAttention);
  const [changing = [], converged = [], others = []] = ['progressing', 'ok', 'inactive'].map((condition) =>
    shown.filter((group) => !needsAttention(group) && group.state.condition === condition),
  );
  return (
    <>
      <div class="fleet-filter">
        <GroupFilter />
      </div>
      {shown.length === 0 ? <p class="soft nothing">No group matches "{groupFilter.value}"</p> : null}
      <Part
        title={plural(troubled.length, 'group needs attention', 'groups need attention')}
        groups={troubled}
        list="rows"
      >
        {(group) => <GroupRow group={group} />}
      </Part>
      <Part title={`${changing.length} progressing`} groups={changing} list="rows">
        {(group) => <GroupRow group={group} />}
      </Part>
      <Part title={`${others.length} unwatched or destroyed`} groups={others} list="tiles">
        {(group) => <GroupTile group={group} />}
      </Part>
      <Part title={`${converged.length} converged`} groups={converged} list="tiles">
        {(group) => <GroupTile group={group} />}
      </Part>
    </>
  );
};

interface PartProps {
  readonly title: string;
  readonly groups: readonly GroupSummary[];
  readonly list: 'rows' | 'tiles';
  readonly children: (group: GroupSummary) => ComponentChildren;
}

const Part = ({ title, groups, list, children }: PartProps) =>
  groups.length === 0 ? null : (
    <section class="part" aria-label={title}>
      <h2>{title}</h2>
      <ul class={list}>
        {groups.map((group) => (
          <li key={group.id}>{children(group)}</li>
        ))}
      </ul>
    </section>
  );
