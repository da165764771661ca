import type { Instant } from '../../core/base/ids.js';
import { freezeInForce } from '../../core/group/freeze.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../../core/member/instance.js';
import { isRolloutSuspended } from '../../core/rollout.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { poolsForLogicalId } from '../../core/spec/pools.js';
import { restoreInProgressOf } from '../../core/volumes/pet-restore.js';
import {
  reportedRestoreFailures,
  restoredSnapshotTime,
  volumeReplacedAt,
} from '../../core/volumes/restore-outcomes.js';
import type { ChosenRestore, RestoreSource } from '../../core/volumes/restore-sources.js';
import { isoTimestamp } from './iso.js';

interface PlanFacts {
  readonly record: GroupRecord;
  readonly revision: Revision;
  readonly members: readonly InstanceRecord[];
  readonly now: Instant;
}

/**
 * Returns the plan of a volume restore, for the user to confirm: which data is restored, which data is left behind, and which
 * revision starts on the restored data.
 */
export const volumeRestorePlan = (chosen: ChosenRestore, facts: PlanFacts): readonly string[] => {
  const { slot, sources, replaced, unchanged, lacking } = chosen;
  const { record, revision, members, now } = facts;
  const open = restoreInProgressOf(record, slot);
  if (sources.length === 0)
    return [
      open === undefined
        ? `${slot} has these volumes already${reportedRestoreFailures(record, now).some((it) => it.slot === slot) ? ', and its failed restore is no longer reported' : ''}`
        : `The restore of ${slot} is cancelled, and it keeps its volumes${open.isReady ? '. Its instance may still be replaced' : ''}`,
    ];
  const instance = members.find((it) => it.logicalId === slot && isLiveMember(it));
  const edit = editNeededForRestore(chosen, revision);
  return [
    ...sources.map((source) => sourceLine(source, chosen, record)),
    ...unchanged.map(({ name }) => `The volume "${name}" keeps its present data`),
    ...lacking.map((name) => `${slot} has no volume "${name}", and gets a new one without restored data`),
    replaced.length > 0 &&
      `The present data stays on ${replaced.map(({ id }) => id).join(', ')}, billed until you delete ${replaced.length === 1 ? 'it' : 'them'}`,
    open && `This replaces the open restore from ${open.parts.map(({ from }) => from).join(', ')}`,
    instance &&
      `${instance.id} is terminated ${terminationTimeText(facts)}, also if it is protected or outside a maintenance window`,
    edit === undefined ? revisionLine(facts) : `${slot} has no instance until you commit this edit: ${edit}`,
  ].filter((line) => typeof line === 'string');
};

const terminationTimeText = ({ record, now }: PlanFacts): string => {
  const freeze = freezeInForce(record, now);
  if (freeze === undefined) return 'at once';
  return freeze.until === undefined
    ? 'at the thaw'
    : `at the thaw, or when the freeze expires at ${isoTimestamp(freeze.until)}`;
};

/** Returns what a confirmed restore may touch: each source, each volume that it displaces, the instance, and the open restore that it ends. */
export const volumeRestoreRisks = (
  { slot, sources, replaced }: ChosenRestore,
  { record, members, now }: Omit<PlanFacts, 'revision'>,
): readonly string[] => {
  const open = restoreInProgressOf(record, slot);
  const terminated =
    sources.length > 0 ? members.filter((it) => it.logicalId === slot && isLiveMember(it)) : [];
  return [
    ...sources.map(({ id }) => `restores ${id}`),
    ...replaced.map(({ id }) => `replaces ${id}`),
    ...terminated.map(({ id }) => `terminates ${id}`),
    ...(sources.length > 0 && !freezeInForce(record, now) ? ['begins at once'] : []),
    ...(open ? [`ends the restore of ${open.at}`] : []),
  ];
};

const sourceLine = (source: RestoreSource, { slot, zone }: ChosenRestore, record: GroupRecord): string => {
  const { id, owner, declared } = source;
  const place = `${declared.mount} of ${slot}`;
  if ('volume' in source) {
    const { snapshot } = source.volume;
    const [until, dataAt] = [
      volumeReplacedAt(record, id),
      snapshot && restoredSnapshotTime(record, snapshot),
    ];
    const facts = [
      snapshot && `began as ${snapshot}${dataAt ? ` of ${isoTimestamp(dataAt)}` : ''}`,
      until && `has the writes until ${isoTimestamp(until)}`,
    ].filter(Boolean);
    return `${place} gets the data of the volume ${id}${facts.length > 0 ? `, which ${facts.join(', and ')}` : ''}`;
  }
  const whose = owner === slot || owner === '' ? '' : ` of ${owner}`;
  return `${place} returns to the data${whose} of ${isoTimestamp(source.at)} (${id}), on a new volume of ${source.sizeGib} GiB in ${zone}`;
};

/**
 * Returns the line that says which revision starts on the restored data. Newer software may damage the restored data as it did the
 * present data.
 */
const revisionLine = ({ record: { id, revision, history, rollout, steady } }: PlanFacts): string => {
  if (isRolloutSuspended(rollout) && steady !== undefined && steady.number !== revision)
    return `The rollout of revision ${revision} is not running, so that revision or ${steady.number} starts on the restored data: finish it or roll it back first`;
  const committed = history.find(({ number }) => number === revision);
  const since = committed === undefined ? '' : `, committed at ${isoTimestamp(committed.at)},`;
  const advice =
    history.length > 1 ? `. After a bad release, roll back first: holdfast group rollback ${id}` : '';
  return `Revision ${revision}${since} starts on the restored data${advice}`;
};

/** The edit without which the restored pet cannot be launched; `undefined` if the document needs none. */
export const editNeededForRestore = (
  { slot, zone, sources }: ChosenRestore,
  revision: Revision,
): string | undefined => {
  const { allocation } = revision.spec;
  const pets: readonly string[] = allocation.kind === 'size' ? [] : allocation.logicalIds;
  const owner = pets.find((it) => it === sources[0]?.owner);
  const move =
    owner === undefined
      ? ''
      : `, in place of ${owner} if the pet moves (that needs Abandon: [pet ${owner}]${revision.spec.protect ? ' and Protect: false' : ''})`;
  const hasSubnet = poolsForLogicalId(slot, revision).some((it) => (it.zone ?? zone) === zone);
  const edits = [
    !pets.includes(slot) && `declare ${slot} in Allocation.LogicalIDs${move}`,
    !hasSubnet &&
      (revision.interfaces === undefined
        ? `add a subnet of ${slot} in ${zone} to Instance.Properties.Subnets`
        : `give ${slot} a network interface in ${zone} in Instance.Properties.NetworkInterfaceIds`),
  ].filter(Boolean);
  return edits.length === 0 ? undefined : edits.join(', and ');
};
