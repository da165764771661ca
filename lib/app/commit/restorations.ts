import { type Admission, withKeptSigners } from '../../core/access/signature.js';
import type { ConfigHash, Instant } from '../../core/base/ids.js';
import type { Issue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import { agreeAt, getAt } from '../../core/base/json-path.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { admissionOf, wasScaledSince } from '../../core/revision/history.js';
import { keptSubnets } from '../../core/revision/kept-subnets.js';
import {
  type KeptValue,
  largerVolumes,
  laterChanges,
  needsSignatures,
  type RollbackSpan,
  wasChangedLater,
  withKept,
} from '../../core/revision/later-changes.js';
import { declaredSize, type Pins, type Revision } from '../../core/spec/group-spec.js';
import { withAllocation } from '../../core/spec/with-allocation.js';
import { keyNames } from '../../core/text/key-names.js';
import { plainText } from '../../core/text/plain-text.js';
import { plural } from '../../core/text/plural.js';
import type { Runtime } from '../runtime.js';
import { endedBy } from './commit-rules.js';
import { keptLoadSize, keptMax } from './kept-max.js';
import { readSteps } from './read-steps.js';

/** A spec that a rollback can commit. */
export interface Restoration {
  readonly properties: Json;
  readonly pins: Pins;
  readonly admission: Admission;
  /** The target's config hash, if a kept subnet changes it. */
  readonly targetConfig?: ConfigHash;
  /** The target's `Max`, or its `Size` if it has no `Scaling`, is below the size in force. */
  readonly keepsMax?: true;
  /** Plan lines that list the values that differ from the target's. */
  readonly says: readonly string[];
  /** The later changes are dropped, because every spec that keeps them is invalid. */
  readonly isFallback?: true;
}

export interface Rollback {
  readonly record: GroupRecord;
  readonly good: Revision;
  readonly current: Revision;
  readonly now: Instant;
}

const INTERFACES = ['Instance', 'Properties', 'NetworkInterfaceIds'];

/** A rollback to a named revision keeps only the size of a group that was scaled since, and the `Max` that its size needs. */
export const namedRestoration = (rollback: Rollback): Restoration => {
  const { record, good, current } = rollback;
  const plain = restoration(rollback, wasScaledSince(record, good.number), []);
  const stays = largerVolumes({ target: good.properties, current: current.properties, steps: [] }).map(
    ({ path, value }) => `Existing volumes "${path.at(-3)}" stay at ${value} GiB: a volume cannot shrink`,
  );
  return { ...plain, says: [...plain.says, ...stays] };
};

/**
 * The specs that undo a release and keep later changes, best first. The caller commits the first valid one.
 * `counts` says whether a revision's signatures still count.
 */
export const restorations = async (
  runtime: Pick<Runtime, 'store'>,
  rollback: Rollback,
  counts: (admission: Admission) => boolean,
): Promise<readonly Restoration[]> => {
  const { record, good, current } = rollback;
  const steps = await readSteps(runtime, record, { ...good, configHash: good.spec.configHash });
  const span = { target: good.properties, current: current.properties, steps };
  const wasScaled = wasScaledSince(record, good.number);
  // A later commit has confirmed the release's growth, and may rely on it.
  const wouldShrink = endedBy(current.spec.allocation, good.spec.allocation, { count: record.declared }) > 0;
  const keepsSize =
    !agreeAt(span.target, span.current, ['Allocation']) &&
    (wasChangedLater(span, ['Allocation']) || (wasScaled && wouldShrink));
  const all = [
    ...(['keys', 'blocks'] as const).map((unit) =>
      keepingSigned(rollback, span, keepsSize, laterChanges(span, unit), counts),
    ),
    ...[restoration(rollback, wasScaled, largerVolumes(span)), namedRestoration(rollback)].map(
      (it): Restoration => ({ ...it, isFallback: true }),
    ),
  ];
  return all.filter(
    (it, at) => at === all.findIndex(({ properties }) => agreeAt(properties, it.properties, [])),
  );
};

/** A tag or target group stays only if a revision whose signatures count has its current value. */
const keepingSigned = (
  rollback: Rollback,
  { steps, current }: RollbackSpan,
  keepsSize: boolean,
  later: readonly KeptValue[],
  counts: (admission: Admission) => boolean,
): Restoration => {
  const signedIn = ({ path }: KeptValue) =>
    steps.find(({ entry, after }) => counts(entry) && agreeAt(after, current, path))?.entry;
  const guarded = later.filter(needsSignatures);
  const unsigned = guarded.filter((it) => signedIn(it) === undefined);
  const restored = restoration(
    rollback,
    keepsSize,
    later.filter((it) => !unsigned.includes(it)),
  );
  const dropped = `Does not keep ${keyNames(unsigned.map(({ path }) => path))}: the change has too few valid signatures`;
  return {
    ...restored,
    admission: withKeptSigners(
      restored.admission,
      guarded.flatMap((it) => signedIn(it) ?? []),
    ),
    says: [...restored.says, ...(unsigned.length === 0 ? [] : [dropped])],
  };
};

const restoration = (rollback: Rollback, keepsSize: boolean, later: readonly KeptValue[]): Restoration => {
  const { record, good, current } = rollback;
  const { allocation } = current.spec;
  const size = declaredSize(allocation);
  // Each pet has its own interface, so the list belongs to the allocation.
  const keepsInterfaces =
    keepsSize &&
    good.interfaces !== undefined &&
    !agreeAt(good.properties, current.properties, ['Allocation']);
  const interfaces = { path: INTERFACES, value: getAt(current.properties, INTERFACES) };
  const placed = keepsSize ? keptSubnets(record, good, current) : undefined;
  const sized = keepsSize ? withAllocation(good.properties, allocation) : good.properties;
  const grown = keptLoadSize(rollback, withKept(sized, later));
  const keepsMax = (good.spec.scaling ? keptMax(rollback, good.properties) : grown).length > 0;
  const kept = [
    ...later,
    ...grown,
    ...keptMax(rollback, withKept(good.properties, later), keepsSize),
    ...(placed?.values ?? []),
    ...(keepsInterfaces && current.interfaces !== undefined ? [interfaces] : []),
  ];
  const { subnets, interfaces: places } = current.pins;
  return {
    properties: withKept(sized, kept),
    pins: kept.includes(interfaces)
      ? { ...good.pins, subnets, interfaces: places }
      : { ...good.pins, ...(placed && { subnets: placed.subnets }) },
    admission: admissionOf(record, good.number),
    ...(keepsMax && { keepsMax }),
    ...(placed && { targetConfig: good.spec.configHash }),
    says: [
      ...(keepsSize && grown.length === 0
        ? [`Keeps ${plural(size, 'instance')}: scaled since revision ${good.number}`]
        : []),
      ...(kept.length === 0
        ? []
        : [`Keeps ${keyNames(kept.map(({ path }) => path))}: changed since revision ${good.number}`]),
    ],
  };
};

/** The plan lines of a restoration, given the issues of the better ones. */
export const restorationLines = (
  { says, isFallback }: Pick<Restoration, 'says' | 'isFallback'>,
  [issue]: readonly Issue[],
): readonly string[] =>
  isFallback && issue !== undefined
    ? [
        `Cannot keep the later changes, because the result would be invalid: ${plainText(`${issue.path}: ${issue.message}`)}`,
        ...says,
      ]
    : says;
