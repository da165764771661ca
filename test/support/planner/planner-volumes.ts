import { type InstanceId, type VolumeId, volumeId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { HealthReport, InstanceRecord } from '../../../lib/core/member/instance.js';
import type { Plan, VolumeAction } from '../../../lib/core/plan.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { attachmentStateOf, volumeHealthReport } from '../../../lib/core/volumes/disks.js';
import type { VolumeDescription } from '../../../lib/core/volumes/volume.js';
import type { Machine } from './planner-machines.js';

/** Volumes that are made, given to instances and released again, on the time that they are told. */
export const plannerVolumes = () => {
  let all: readonly VolumeDescription[] = [];
  let made = 0;
  const change = (id: VolumeId, to: Partial<VolumeDescription>) => {
    all = all.map((volume) => (volume.id === id ? { ...volume, ...to } : volume));
  };
  const act = (group: GroupRecord, action: VolumeAction, now: number): GroupRecord => {
    const { slot, name } = action;
    if (action.kind === 'change') change(action.volume, { sizeGib: action.to.sizeGib ?? 0, ...action.to });
    if (action.kind === 'attach') {
      const attachments = [{ instance: action.instance, state: 'attached', at: now }];
      change(action.volume, { state: 'in-use', attachments });
    }
    if (action.kind !== 'create') return group;
    made += 1;
    const id = volumeId(`vol-${made}`);
    const { zone, volume } = action;
    const { mount: _, name: __, ...shape } = volume;
    const tags = { 'infrakit.logical_id': slot, 'holdfast.volume': name };
    all = [...all, { sizeGib: 0, ...shape, id, zone, state: 'available', tags, attachments: [] }];
    const record = { id, slot, name, zone, letter: 'p', at: now };
    return { ...group, volumes: [...(group.volumes ?? []), record] };
  };
  /** EC2 releases what ended instances had. */
  const release = (machines: readonly Machine[]) => {
    const ended = new Set(machines.filter(({ state }) => state === 'terminated').map(({ id }) => id));
    for (const { id, attachments } of all)
      if (attachments.some(({ instance }) => ended.has(instance)))
        change(id, { state: 'available', attachments: [] });
  };
  return {
    shown: () => all,
    lose: (id: string) => {
      all = all.filter((volume) => volume.id !== id);
    },
    /** Does what a plan asks for, puts it on record, and tells it. */
    act: (group: GroupRecord, { volumes = [] }: Plan, now: number, lines: string[]): GroupRecord => {
      lines.push(...volumes.map(sayVolume));
      return volumes.reduce((before, action) => act(before, action, now), group);
    },
    /** Which members have theirs. */
    onRecord: (
      machines: readonly Machine[],
      records: readonly InstanceRecord[],
      { volumes = [] }: GroupRecord,
      revision: Revision,
      now: number,
    ): readonly InstanceRecord[] => {
      release(machines);
      if (revision.volumes === undefined) return records;
      return records.map((record) => {
        const wanted = volumes.filter(({ slot }) => slot === record.logicalId);
        return { ...record, disks: attachmentStateOf(record, wanted, all, now, []) };
      });
    },
  };
};

/** What a machine says of itself, unless its volumes speak against it. */
export const withVolumes = (
  id: InstanceId,
  report: HealthReport | undefined,
  known: readonly InstanceRecord[],
  revision: Revision,
  now: number,
): HealthReport | undefined => {
  const record = known.find((one) => one.id === id);
  if (report?.health !== 'healthy' || record === undefined) return report;
  return volumeHealthReport(revision, record, now) ?? report;
};

/** A volume action as stories tell it. */
const sayVolume = (action: VolumeAction): string => {
  switch (action.kind) {
    case 'create':
      return `  * make volume "${action.name}" of ${action.slot} in ${action.zone} (${action.reason})`;
    case 'attach':
      return `  * attach ${action.volume} to ${action.instance satisfies InstanceId} (${action.reason})`;
    case 'change':
      return `  * change ${action.volume} (${action.reason})`;
  }
};
