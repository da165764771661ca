import { areEqualAtPath } from '../../../core/base/json-path.js';
import { spotPriceText } from '../../../core/spec/markets.js';
import { plural } from '../../../core/text/plural.js';
import {
  monthlyVolumePrice,
  type VolumeDescription,
  type VolumeSizeAndPerformance,
} from '../../../core/volumes/volume.js';
import { markVolumesForPerformanceReset, neededVolumeChange } from '../../../core/volumes/wanted-shape.js';
import { declaresVolume, ownerOfVolume } from '../../views/volume-views.js';
import type { CommitEffects } from '../commit-effects.js';

interface VolumeShapeChange {
  readonly from: VolumeSizeAndPerformance;
  readonly to: VolumeSizeAndPerformance;
}

/**
 * Returns the plan's lines for in-place volume modifications that permanently raise the cost, or lower the throughput. `own` has
 * the group's volumes, without copies that merely carry the same tags, which are never modified.
 */
export const explainVolumeModifications = (
  { record, before, revision }: CommitEffects,
  own: readonly VolumeDescription[],
): readonly string[] => {
  const records =
    markVolumesForPerformanceReset(record?.volumes, before, revision).volumes ?? record?.volumes;
  return (revision.volumes ?? []).flatMap((declared) => {
    const { name } = declared;
    const isSame = isDeepEqual(
      before?.volumes?.find((it) => it.name === name),
      declared,
    );
    const changes = own.flatMap((from): readonly VolumeShapeChange[] => {
      const place = ownerOfVolume(from);
      // A volume whose declaration is unchanged is skipped even if EC2 has not modified it yet, because an earlier commit's plan
      // has reported that change.
      if (
        place.name !== name ||
        !declaresVolume(revision, place) ||
        (isSame && declaresVolume(before, place))
      )
        return [];
      const to = neededVolumeChange(declared, records?.find(({ id }) => id === from.id) ?? {}, from);
      return to === undefined ? [] : [{ from, to: to.type === from.type ? { ...from, ...to } : to }];
    });
    return [...growthLine(name, changes), ...throughputLine(name, changes)];
  });
};

const isDeepEqual = (one: object | undefined, other: object): boolean =>
  areEqualAtPath({ ...one }, { ...other }, []);

const growthLine = (name: string, changes: readonly VolumeShapeChange[]): readonly string[] => {
  const grown = changes.filter(({ from, to }) => (to.sizeGib ?? 0) > (from.sizeGib ?? 0));
  const [first] = grown;
  if (first === undefined) return [];
  const price = (side: keyof VolumeShapeChange) =>
    spotPriceText(grown.reduce((sum, it) => sum + monthlyVolumePrice(it[side]), 0)).slice(0, -2);
  const least = Math.min(...grown.map(({ from }) => from.sizeGib ?? 0));
  return [
    `Enlarging ${plural(grown.length, 'volume')} "${name}" from ${least} to ${first.to.sizeGib} GiB, which cannot be undone: about ${price('to')} a month instead of ${price('from')}, at the prices of us-east-1`,
  ];
};

/** The loss of throughput, in MiB/s, that the plan does not mention: a small gp2 volume has 128 MiB/s, and gp3 has 125. */
const NEGLIGIBLE_MIB = 3;

const throughputLine = (name: string, changes: readonly VolumeShapeChange[]): readonly string[] => {
  const slower = changes.filter(({ from, to }) => peakOf(from) - peakOf(to) > NEGLIGIBLE_MIB);
  const [first] = slower;
  if (first === undefined) return [];
  const [was, is] = [peakOf(first.from), peakOf(first.to)];
  const remedy = first.to.type === 'gp3' ? `; to keep it, set Ebs.Throughput to ${was}` : '';
  return [
    `Lowers the maximum throughput of ${plural(slower.length, 'volume')} "${name}" from ${was} to ${is} MiB/s${remedy}`,
  ];
};

/**
 * Returns a volume's peak throughput in MiB a second, with burst credits and I/O of 256 KiB (EC2 User Guide, "Amazon EBS volume
 * types"). It is `NaN` for an unknown type.
 */
const peakOf = ({ type, sizeGib = 0, iops = 0, throughput = 125 }: VolumeSizeAndPerformance): number => {
  const peaks: Readonly<Record<string, number>> = {
    gp3: throughput,
    gp2: sizeGib > 170 ? 250 : 128,
    io1: Math.min(iops / 4, iops > 32_000 ? 1_000 : 500),
    io2: Math.min(iops / 4, 4_000),
    st1: Math.min((250 * sizeGib) / 1024, 500),
    sc1: Math.min((80 * sizeGib) / 1024, 250),
  };
  return Math.round(peaks[type] ?? Number.NaN);
};
