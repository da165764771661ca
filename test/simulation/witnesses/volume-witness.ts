import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { VolumeRecord } from '../../../lib/core/volumes/volume.js';
import type { AuthorisedCall } from '../../../lib/local/authorise.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { bootDisks } from '../../../lib/local/models/disks.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { MemoryTable } from '../../support/memory-store.js';
import type { SimulatedWorld } from '../runner/world.js';
import type { Checks } from './checks.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly truth: SimulatedWorld['truth'];
}

const idsOf = (group: GroupRecord | undefined): readonly string[] =>
  (group?.volumes ?? []).map(({ id }) => id);

/** Places with more than one volume on record. */
const doubled = (group: GroupRecord | undefined): readonly string[] => {
  const places = (group?.volumes ?? []).map(({ slot, name }) => `${slot} "${name}"`);
  return places.filter((place, index) => places.indexOf(place) !== index);
};

/**
 * Wraps a function's store. No write of a pass forgets a volume or replaces it with another; only users may do that, as by a restore. A member that
 * boots for none but recorded volumes loses no other.
 */
export const watchVolumes = (
  store: GroupStore,
  table: MemoryTable,
  { check, truth }: Checks & Pick<Parts, 'truth'>,
): GroupStore => ({
  ...store,
  putInstances: async (id, records, fence) => {
    await store.putInstances(id, records, fence);
    const recorded = idsOf(table.groups.get(id));
    for (const { id: member, disks, goneAt, state } of records) {
      if (goneAt !== undefined || state === 'shutting-down' || state === 'terminated') continue;
      const own = truth.disksOf(member);
      if (disks?.since !== undefined || disks?.why !== 'lost' || !own.every((it) => recorded.includes(it)))
        continue;
      const other = disks.volumes?.find((volume) => !own.includes(volume));
      check('expected', other === undefined, () => `${member} does not mount ${other}, but: ${disks.wrong}`);
    }
  },
  update: async (id, change, guard) => {
    const { volumes: before = [], restores = [] } = table.groups.get(id) ?? {};
    const after = await store.update(id, change, guard);
    const isRestored = ({ slot, name }: VolumeRecord) => {
      const part = restores.find((it) => it.slot === slot)?.parts.find((it) => it.name === name);
      const next = after.volumes?.find((it) => it.slot === slot && it.name === name)?.id;
      return part !== undefined && next !== undefined && [next, truth.snapshotOf(next)].includes(part.from);
    };
    const lost = before.flatMap((it) => (idsOf(after).includes(it.id) || isRestored(it) ? [] : it.id));
    if (before.length > 0)
      check('kept', lost.length === 0, () => `group "${id}": a pass takes ${lost.join(', ')} off the record`);
    const [place] = doubled(after);
    if (idsOf(after).length > 0)
      check('kept', place === undefined, () => `group "${id}": a pass gives ${place} another volume`);
    return after;
  },
});

/** Checks volumes and the instances that wait for them, by EC2's own records. */
export const witnessVolumes = ({ cloud, truth, check, skip }: Parts) => {
  const { ec2 } = cloud;
  const formatted = new Map<string, number>();
  const isLeft = (id: string, successor: string): boolean => {
    const { 'holdfast.stack': stack = '', 'infrakit.group': group = '' } = truth.tagsOf(successor) ?? {};
    return truth.isLeft(id, stack, group);
  };
  ec2.books.onChange((entry, before) => {
    if (before !== undefined) return;
    const disks = bootDisks(ec2.instance(entry.id)?.userData);
    for (const { volume: id } of disks) {
      const volume = ec2.volumes().find((one) => one.id === id);
      if (volume !== undefined)
        check(
          'zone',
          volume.zone === entry.zone,
          () => `${entry.id} is launched in ${entry.zone}, ${id} is in ${volume.zone}`,
        );
      const other = ec2
        .instances()
        .filter((one) => one.id !== entry.id && one.state !== 'terminated')
        .filter((one) => bootDisks(one.userData).some((disk) => disk.volume === id))
        // Nothing is attached to an instance that was not adopted again, so it can write only to the volumes that it has.
        .find((one) => !isLeft(one.id, entry.id) || volume?.attachment?.instance === one.id);
      check(
        'disk',
        other === undefined,
        () => `${entry.id} is launched for ${id}, which ${other?.id} may write to`,
      );
    }
  });
  ec2.onAttached(({ id, formats }, { id: instance }) => {
    check(
      'given',
      truth.disksOf(instance).includes(id),
      () => `${instance} gets ${id}, which it does not mount`,
    );
    const isAgain = formats > 1 && formatted.get(id) !== formats;
    if (truth.exceptions.servedWith.has(id)) check('format', !isAgain, () => `${id} is formatted again`);
    else if (isAgain) skip('format');
    formatted.set(id, formats);
  });
  /** No manual snapshot expires, and none without a newer completed one of its pet. */
  const checkExpiry = (id: string): void => {
    const gone = ec2.snapshots().find((it) => it.id === id);
    if (gone === undefined || gone.state === 'error') return;
    const keys = ['holdfast.snapshot-of', 'holdfast.snapshot-pet'];
    const isSuperseded = ec2
      .snapshots()
      .some(
        (it) =>
          it.state === 'completed' && it.at > gone.at && keys.every((key) => it.tags[key] === gone.tags[key]),
      );
    check(
      'kept',
      isSuperseded && !gone.description?.startsWith('manual'),
      () => `${id} (${gone.description}) is deleted`,
    );
  };
  return {
    call: ({ operation, input }: Pick<AuthorisedCall, 'operation' | 'input'>): void => {
      if (operation === 'DeleteSnapshot') checkExpiry(Object(input).SnapshotId);
      if (operation !== 'CreateVolume') return;
      const { TagSpecifications: [{ Tags = [] } = {}] = [], ClientToken } = Object(input);
      const tags: Readonly<Record<string, string>> = Object.fromEntries(
        Tags.map(({ Key, Value }: { Key: string; Value: string }) => [Key, Value]),
      );
      // A restore's volume takes no place until the write that exchanges the records.
      if (tags['holdfast.restored'] === 'pending') return;
      const keys = ['holdfast.stack', 'infrakit.group', 'infrakit.logical_id', 'holdfast.volume'];
      const other = ec2
        .volumes()
        .filter(({ state }) => state !== 'deleted' && state !== 'error')
        .find((volume) => keys.every((key) => volume.tags[key] === tags[key]));
      check(
        'kept',
        other === undefined || other.tags['holdfast.order'] === ClientToken,
        () => `another volume is made in the place of ${other?.id}`,
      );
    },
  };
};
