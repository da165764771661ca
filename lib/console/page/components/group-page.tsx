import type { AbsentGroup, GroupDetail } from '../../protocol.js';
import { formatCellStatusCounts, statusWord } from '../format/bucket.js';
import { isActionOffered } from '../format/offers.js';
import { receivedState, selectedGroupDetail, selectedGroupId } from '../state/store.js';
import { GroupProblemsSection } from './attention.js';
import { BackupPanel } from './backup-panel.js';
import { CellGrid } from './cell-grid.js';
import { ClusterPanel } from './cluster-panel.js';
import { GroupActions } from './group-actions.js';
import { GroupStateLabel } from './group-state.js';
import { HistoryChart } from './history-chart.js';
import { InstancePanel } from './instance-panel.js';
import { InstanceTable } from './instance-table.js';
import { LimitsPanel } from './limits.js';
import { RestoresPanel } from './restores-panel.js';
import { RolloutPanel, rolloutNeedsDecision } from './rollout-panel.js';
import { SidePanelTabs } from './side.js';
import { SizeHistoryChart } from './size-history.js';
import { Skeleton } from './skeleton.js';
import { SnapshotsPanel } from './snapshots-panel.js';
import { VolumesPanel } from './volumes-panel.js';

/** One group: its problems, its instances, then its limits and history. */
export const GroupPage = () => {
  const group = selectedGroupDetail.value;
  const { unknown } = receivedState.value;
  if (group === undefined && unknown !== undefined && unknown.id === selectedGroupId.value)
    return <UnknownGroup {...unknown} />;
  if (group === undefined) return <Skeleton label={`Loading ${selectedGroupId.value}`} />;
  return (
    <div class="group-page">
      <div class="group-main">
        <Head group={group} />
        {rolloutNeedsDecision(group) && isWorst(group) ? <RolloutPanel group={group} /> : null}
        <GroupProblemsSection group={group} />
        {rolloutNeedsDecision(group) && !isWorst(group) ? <RolloutPanel group={group} /> : null}
        <CellGrid group={group} />
        <p class="soft counts">{formatCellStatusCounts(group.counts, group)}</p>
        <InstancePanel group={group} />
        {rolloutNeedsDecision(group) ? null : <RolloutPanel group={group} />}
        <SizeHistoryChart group={group} />
        <InstanceTable key={group.id} group={group} />
        <LimitsPanel group={group} />
        <ClusterPanel group={group} />
        <BackupPanel group={group} />
        <RestoresPanel group={group} />
        <VolumesPanel
          volumes={group.volumes}
          restorable={isActionOffered(group, 'restore') ? group.id : undefined}
        />
        <SnapshotsPanel key={`snapshots ${group.id}`} group={group} />
        <HistoryChart lanes={[{ group: group.id, marks: group.marks ?? [] }]} />
      </div>
      <SidePanelTabs group={group} />
    </div>
  );
};

/** Whether the rollout's problem is the group's worst, and so gives its state its name. */
const isWorst = ({ rollout, state }: GroupDetail): boolean => rollout?.problem?.name === state.name;

const Head = ({ group }: { readonly group: GroupDetail }) => (
  <header class="group-head">
    <div class="group-title">
      <h1>{group.id}</h1>
      <GroupStateLabel group={group} />
    </div>
    <p class="soft">
      {group.flavor === undefined ? null : <>{group.flavor} · </>}
      revision {group.revision} · config <span class="code">{group.configHash.slice(0, 8)}</span>
      {group.launches?.images.length ? ` · ${group.launches.images.join(', ')}` : null}
    </p>
    <dl class="figures">
      <Figure name="declared" value={group.declared} />
      <Figure name="instances" value={group.instances} />
      <Figure name={statusWord('healthy', group)} value={group.healthy} />
      <Figure name="up to date" value={group.upToDate} />
    </dl>
    <GroupActions group={group} />
  </header>
);

const Figure = ({ name, value }: { readonly name: string; readonly value: number }) => (
  <div class="figure">
    <dt class="soft">{name}</dt>
    <dd>{value}</dd>
  </div>
);

const UnknownGroup = ({ id, message, volumes }: AbsentGroup) => (
  <div class="group-main">
    <div class="empty">
      <h1>No group {id}</h1>
      <p>{volumes === undefined ? message : 'Its volumes remain, and are billed until you delete them.'}</p>
      <a class="button" href="#/">
        All groups
      </a>
    </div>
    <VolumesPanel volumes={volumes} />
  </div>
);
