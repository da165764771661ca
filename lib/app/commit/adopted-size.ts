import { contentHash } from '../../core/base/content-hash.js';
import { specHash } from '../../core/base/ids.js';
import type { Json } from '../../core/base/json.js';
import { disruptionBudgetOf } from '../../core/spec/amount.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import { plural } from '../../core/text/plural.js';
import type { Runtime } from '../runtime.js';
import { revisionAtCurrentSize } from '../window/limits-in-force.js';
import type { InstanceAdoption } from './adoption.js';
import type { RevisionDraft } from './draft-revision.js';
import { type CommitFindings, mergeFindings } from './findings.js';

/**
 * Raises the draft's `Size` to the number of instances that this control plane had launched for the group and now adopts again.
 * There can be more than declared if the group had scaled or surged before it was unwatched, or before its record was lost. Nothing
 * changes if the load or a schedule already gives that size.
 */
export const raiseSizeToAdoptedCount = (
  runtime: Runtime,
  draft: RevisionDraft,
  adoption: InstanceAdoption,
): RevisionDraft => {
  const { ownCattle = 0 } = adoption;
  if (ownCattle === 0) return draft;
  const from = sizeInForce(runtime, draft);
  if (ownCattle <= from) return draft;
  const raised = draftAtSize(runtime, draft, ownCattle);
  const to = sizeInForce(runtime, raised);
  const says = [
    `Raising the size from ${from} to ${to}, as a scale would: this control plane launched ${plural(ownCattle, 'instance')} for the group`,
  ];
  const size = mergeFindings([
    to > from ? { says } : draft.found.size,
    surplusFindings(raised, adoption, to),
  ]);
  return { ...(to > from ? raised : draft), found: { ...draft.found, size } };
};

const sizeInForce = ({ clock }: Runtime, { revision, record }: RevisionDraft): number =>
  declaredSize(
    revisionAtCurrentSize(revision, clock.now(), record?.watch === 'destroyed' ? undefined : record).spec
      .allocation,
  );

/**
 * Returns the draft with another size, or unchanged if the flavor refuses that size, such as an even size for a quorum. A group
 * that scales by load starts again from the new size.
 */
const draftAtSize = ({ parser }: Runtime, draft: RevisionDraft, size: number): RevisionDraft => {
  const { record } = draft;
  const parsed = parser.group(
    draft.stored.id,
    replaceAllocation(draft.parsed.properties, { kind: 'size', size }),
    true,
  );
  if (!parsed.ok) return draft;
  const stored = { ...draft.stored, properties: parsed.value.properties };
  const hash = specHash(contentHash(stored as unknown as Json));
  const isRepeated = record?.specHash === hash;
  return {
    ...draft,
    record: record && { ...record, scaled: undefined },
    parsed: parsed.value,
    stored,
    revision: parser.revision(stored, hash, (record?.revision ?? 0) + (isRepeated ? 0 : 1)),
    isRepeated,
  };
};

/**
 * Returns the warning for adopted instances beyond `Max`, which will be terminated. Unless they are only a rollout's surge, the
 * user must also confirm that, because the document may be outdated, or a stopped instance may still be wanted.
 */
const surplusFindings = (
  { revision: { spec }, origin }: RevisionDraft,
  { ownCattle: found = 0, hasStopped }: InstanceAdoption,
  size: number,
): CommitFindings => {
  if (found <= size) return {};
  const text = `The group can have ${plural(size, 'instance')} now, so it terminates ${found - size} of the ${found} that it adopts`;
  const { ceiling } = disruptionBudgetOf({ ...spec, allocation: { kind: 'size', size } });
  const isSurge = !hasStopped && found <= Math.max(ceiling, size + 1);
  if (isSurge || spec.allow.includes('shrink')) return { warnings: [text] };
  if (origin.upload === undefined) return { warnings: [text], questions: [text] };
  return {
    issues: [{ path: 'Properties.Allocation', message: `${text}: allow more, or add "Allow": ["shrink"]` }],
  };
};
