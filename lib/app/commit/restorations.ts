import { addInheritedSigners, type RevisionSignatureInfo } from '../../core/access/signature.js';
import type { ConfigHash, Instant } from '../../core/base/ids.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import { areEqualAtPath, getAtPath } from '../../core/base/json-path.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { signatureInfoOfRevision, wasScaledSince } from '../../core/revision/history.js';
import { subnetsForRollback } from '../../core/revision/kept-subnets.js';
import {
  applyCarriedOverValues,
  type CarriedOverValue,
  type ChangesSinceRollbackTarget,
  carriedValueNeedsSignatures,
  enlargedVolumeSizes,
  valuesCarriedOverRollback,
  wasChangedOutsideRelease,
} from '../../core/revision/later-changes.js';
import { declaredSize, type Revision, type ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import { keyPathsText } from '../../core/text/key-names.js';
import { sanitizedLine } from '../../core/text/plain-text.js';
import { plural } from '../../core/text/plural.js';
import type { Runtime } from '../runtime.js';
import { countShrinkTerminations } from './commit-rules.js';
import { scaledSizeToKeepInRollback, scalingMaxToKeepInRollback } from './kept-max.js';
import { readChangesSinceRevision } from './read-steps.js';

/** A spec that a rollback can commit. */
export interface RollbackSpec {
  readonly properties: Json;
  readonly pins: ValuesResolvedAtCommit;
  readonly admission: RevisionSignatureInfo;
  /**
   * The config hash of the revision to restore. Set if the rollback keeps a current subnet, so that the committed config has a
   * different hash.
   */
  readonly targetConfig?: ConfigHash;
  /**
   * The rollback keeps the current `Max` or size, because the restored revision's `Max` (or its `Size`, without `Scaling`) is below
   * the group's desired size.
   */
  readonly keepsMax?: true;
  /** Plan lines that list the values that differ from the target's. */
  readonly says: readonly string[];
  /**
   * This spec drops the changes that were made after the withdrawn release. It is used only if every spec that keeps them is
   * invalid.
   */
  readonly isFallback?: true;
}

export interface RollbackContext {
  readonly record: GroupRecord;
  readonly good: Revision;
  readonly current: Revision;
  readonly now: Instant;
}

const INTERFACE_IDS_PATH = ['Instance', 'Properties', 'NetworkInterfaceIds'];

/**
 * Returns the spec for a rollback to a named revision. It preserves only the size of a group that was scaled since, and the `Max`
 * that this size needs.
 */
export const rollbackSpecForRevision = (rollback: RollbackContext): RollbackSpec => {
  const { record, good, current } = rollback;
  const plain = buildRollbackSpec(rollback, wasScaledSince(record, good.number), []);
  const stays = enlargedVolumeSizes({ target: good.properties, current: current.properties, steps: [] }).map(
    ({ path, value }) => `Existing volumes "${path.at(-3)}" stay at ${value} GiB: a volume cannot shrink`,
  );
  return { ...plain, says: [...plain.says, ...stays] };
};

/**
 * Returns the specs that undo a release and keep later changes, best first; the caller commits the first valid one. The callback
 * `counts` says whether a revision's signatures are still valid.
 */
export const rollbackSpecCandidates = async (
  runtime: Pick<Runtime, 'store'>,
  rollback: RollbackContext,
  counts: (admission: RevisionSignatureInfo) => boolean,
): Promise<readonly RollbackSpec[]> => {
  const { record, good, current } = rollback;
  const steps = await readChangesSinceRevision(runtime, record, {
    ...good,
    configHash: good.spec.configHash,
  });
  const span = { target: good.properties, current: current.properties, steps };
  const wasScaled = wasScaledSince(record, good.number);
  // If the group was scaled after the release, the rollback does not shrink it: that later commit confirmed the larger size, and
  // may rely on it.
  const wouldShrink =
    countShrinkTerminations(current.spec.allocation, good.spec.allocation, { count: record.declared }) > 0;
  const keepsSize =
    !areEqualAtPath(span.target, span.current, ['Allocation']) &&
    (wasChangedOutsideRelease(span, ['Allocation']) || (wasScaled && wouldShrink));
  const all = [
    ...(['keys', 'blocks'] as const).map((unit) =>
      keepingSigned(rollback, span, keepsSize, valuesCarriedOverRollback(span, unit), counts),
    ),
    ...[
      buildRollbackSpec(rollback, wasScaled, enlargedVolumeSizes(span)),
      rollbackSpecForRevision(rollback),
    ].map((it): RollbackSpec => ({ ...it, isFallback: true })),
  ];
  return all.filter(
    (it, at) => at === all.findIndex(({ properties }) => areEqualAtPath(properties, it.properties, [])),
  );
};

/**
 * Returns the rollback's spec with the later changes, except a tag or target group whose current value is in no revision with valid
 * signatures.
 */
const keepingSigned = (
  rollback: RollbackContext,
  { steps, current }: ChangesSinceRollbackTarget,
  keepsSize: boolean,
  later: readonly CarriedOverValue[],
  counts: (admission: RevisionSignatureInfo) => boolean,
): RollbackSpec => {
  const signedIn = ({ path }: CarriedOverValue) =>
    steps.find(({ entry, after }) => counts(entry) && areEqualAtPath(after, current, path))?.entry;
  const guarded = later.filter(carriedValueNeedsSignatures);
  const unsigned = guarded.filter((it) => signedIn(it) === undefined);
  const restored = buildRollbackSpec(
    rollback,
    keepsSize,
    later.filter((it) => !unsigned.includes(it)),
  );
  const dropped = `Does not keep ${keyPathsText(unsigned.map(({ path }) => path))}: the change has too few valid signatures`;
  return {
    ...restored,
    admission: addInheritedSigners(
      restored.admission,
      guarded.flatMap((it) => signedIn(it) ?? []),
    ),
    says: [...restored.says, ...(unsigned.length === 0 ? [] : [dropped])],
  };
};

const buildRollbackSpec = (
  rollback: RollbackContext,
  keepsSize: boolean,
  later: readonly CarriedOverValue[],
): RollbackSpec => {
  const { record, good, current } = rollback;
  const { allocation } = current.spec;
  const size = declaredSize(allocation);
  // A rollback that keeps the current logical IDs also keeps `NetworkInterfaceIds`, because each logical ID has its own interface.
  const keepsInterfaces =
    keepsSize &&
    good.interfaces !== undefined &&
    !areEqualAtPath(good.properties, current.properties, ['Allocation']);
  const interfaces = { path: INTERFACE_IDS_PATH, value: getAtPath(current.properties, INTERFACE_IDS_PATH) };
  const placed = keepsSize ? subnetsForRollback(record, good, current) : subnetsOfMovedVolumes(rollback);
  const sized = keepsSize ? replaceAllocation(good.properties, allocation) : good.properties;
  const grown = scaledSizeToKeepInRollback(rollback, applyCarriedOverValues(sized, later));
  const keepsMax =
    (good.spec.scaling ? scalingMaxToKeepInRollback(rollback, good.properties) : grown).length > 0;
  const preserved = [
    ...later,
    ...grown,
    ...scalingMaxToKeepInRollback(rollback, applyCarriedOverValues(good.properties, later), keepsSize),
    ...(placed?.values ?? []),
    ...(keepsInterfaces && current.interfaces !== undefined ? [interfaces] : []),
  ];
  const { subnets, interfaces: places } = current.pins;
  return {
    properties: applyCarriedOverValues(sized, preserved),
    pins: preserved.includes(interfaces)
      ? { ...good.pins, subnets, interfaces: places }
      : { ...good.pins, ...(placed && { subnets: placed.subnets }) },
    admission: signatureInfoOfRevision(record, good.number),
    ...(keepsMax && { keepsMax }),
    ...(placed && { targetConfig: good.spec.configHash }),
    says: [
      ...(keepsSize && grown.length === 0
        ? [`Keeps ${plural(size, 'instance')}: scaled since revision ${good.number}`]
        : []),
      ...(preserved.length === 0
        ? []
        : [
            `Keeps ${keyPathsText(preserved.map(({ path }) => path))}: changed since revision ${good.number}`,
          ]),
    ],
  };
};

/** Returns the plan lines of a rollback's spec, given the issues for which the better candidates were refused. */
export const planLinesOfRollbackSpec = (
  { says, isFallback }: Pick<RollbackSpec, 'says' | 'isFallback'>,
  [issue]: readonly InputIssue[],
): readonly string[] =>
  isFallback && issue !== undefined
    ? [
        `Cannot keep the later changes, because the result would be invalid: ${sanitizedLine(`${issue.path}: ${issue.message}`)}`,
        ...says,
      ]
    : says;

/** A restore may have moved a pet's volumes to a zone in which the target has no subnet. */
const subnetsOfMovedVolumes = ({ record, good, current }: RollbackContext) => {
  const volumes = (record.volumes ?? []).filter(
    ({ name, zone }) =>
      good.volumes?.some((it) => it.name === name) && good.pools.every((it) => (it.zone ?? zone) !== zone),
  );
  const hasSamePets = JSON.stringify(good.spec.allocation) === JSON.stringify(current.spec.allocation);
  return hasSamePets && volumes.length > 0 ? subnetsForRollback({ volumes }, good, current) : undefined;
};
