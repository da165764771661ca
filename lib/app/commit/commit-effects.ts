import type { Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { RollbackExemption } from '../../core/member/outdated.js';
import { retainedInstanceIds } from '../../core/member/retained.js';
import { rollbackExemptionOf } from '../../core/revision/kept-members.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import type { Runtime } from '../runtime.js';
import { revisionAtCurrentSize } from '../window/limits-in-force.js';
import { raiseSizeToAdoptedCount } from './adopted-size.js';
import { findInstancesToAdopt, type InstanceAdoption } from './adoption.js';
import type { FallbackRevision } from './commit-fallback.js';
import { configsBarredForCaller, fallbackRevisionForCommit } from './commit-fallback.js';
import { compareMembersToConfig, type MemberComparison } from './compare-members.js';
import type { RevisionDraft } from './draft-revision.js';
import { explainProtectedAndStandby } from './explain/explain-aside.js';
import { planHeadlineText } from './explain/explain-members.js';
import { rolloutTargetsConfig } from './explain/explain-rollout.js';
import type { CommitFindings } from './findings.js';
import { type GroupVolumes, readGroupVolumes } from './group-volumes.js';
import { suspiciousGrowthText } from './growth.js';
import { isRollbackOrigin } from './origin.js';
import { missingSignatures } from './require-signed.js';
import { restoreSourceForNewGroup } from './restored-from.js';
import { rollbackAdvice } from './rollback-advice.js';

/** A drafted revision, and its effects on the group's members. */
export interface CommitEffects extends RevisionDraft {
  readonly now: Instant;
  /** The records of the group's members, without the warm pool and the instances retained after a failed hook. */
  readonly records: readonly InstanceRecord[];
  readonly adoption: InstanceAdoption;
  /** The group's volumes; absent if it cannot have any. */
  readonly volumes: GroupVolumes | undefined;
  readonly members: MemberComparison;
  /** `before` and `revision` with their effective sizes, which `Scaling` may make differ from the declared ones. */
  readonly was: Revision | undefined;
  readonly becomes: Revision;
  readonly changed: boolean;
  /** The commit changes the config or restarts the group. */
  readonly rollsAnew: boolean;
  readonly rolledBackTo?: RollbackExemption;
  /** The commit begins a rollout. */
  readonly beginsRollout: boolean;
  /** The number of members that this rollout replaces. */
  readonly replaces: number;
  /** The first line of the plan, in InfraKit's wording. */
  readonly headline: string;
  readonly aside: CommitFindings;
  readonly fallback: FallbackRevision | undefined;
  readonly fallbackLimit: GroupRecord['fallbackLimit'];
  readonly barredConfigs: GroupRecord['barredConfigs'];
  readonly restoredFrom: GroupRecord['restoredFrom'];
  readonly growthWarning: string | undefined;
  readonly unsigned: string | undefined;
}

/** Reads the members and the instances to adopt, and compares them with the drafted revision. */
export const determineCommitEffects = async (
  runtime: Runtime,
  drafted: RevisionDraft,
): Promise<CommitEffects> => {
  const adoption = await adoptionOf(runtime, drafted);
  const draft = raiseSizeToAdoptedCount(runtime, drafted, adoption);
  const { origin, parsed, record, before, revision, isRepeated } = draft;
  const { id } = parsed.spec;
  const all = record === undefined ? [] : await runtime.store.instances(id);
  const retained = retainedInstanceIds(record);
  const records = all.filter((member) => member.warm === undefined && !retained.includes(member.id));
  const rollsAnew = origin.restart === true || before?.spec.configHash !== parsed.spec.configHash;
  // The target's config hash is dropped if the rollback cannot restore the target's encryption setting, because members with that
  // hash must then be replaced too.
  const targetConfig =
    parsed.spec.configHash === draft.written.spec.configHash ? origin.targetConfig : undefined;
  const rolledBackTo =
    record && rollsAnew && isRollbackOrigin(origin)
      ? rollbackExemptionOf(record, {
          revision,
          before,
          restores: origin.restores,
          targetConfig,
          members: all,
        })
      : undefined;
  const inForce = {
    rolledBackTo: rolledBackTo ?? record?.rolledBackTo,
    configHash: parsed.spec.configHash,
    ...(rollsAnew ? {} : { restartBefore: record?.restartBefore }),
    ...(origin.restart ? { restartBefore: Number.POSITIVE_INFINITY } : {}),
    rolls: rollsAnew || record?.rolls === true,
    rollsSince: rollsAnew ? revision.number : record?.rollsSince,
  };
  const members = compareMembersToConfig(record, records, adoption, inForce);
  const now = runtime.clock.now();
  const sized = record?.watch === 'destroyed' ? undefined : record;
  const [was, becomes] = [
    before && revisionAtCurrentSize(before, now, sized),
    revisionAtCurrentSize(revision, now, sized),
  ];
  const { outdated } = members;
  const changed = before === undefined || !isRepeated || adoption.ids.length > 0;
  // The plan does not count replacements that belong to a running, paused or stopped rollout.
  const begins =
    outdated > 0 &&
    parsed.spec.updating.strategy === 'rolling' &&
    (rollsAnew || !rolloutTargetsConfig(record?.rollout, revision));
  const { allocation } = becomes.spec;
  const aside = explainProtectedAndStandby({
    record,
    records,
    declared: inForce,
    rolls: begins,
    allocation,
    now,
  });
  const rolled = begins ? outdated - aside.skipped : 0;
  const headline = planHeadlineText(
    was,
    becomes,
    { ...members, count: members.count - aside.skipped },
    rolled,
  );
  const leap = suspiciousGrowthText(was, becomes);
  const unsigned = missingSignatures(
    runtime,
    record,
    origin,
    changed,
    rollbackAdvice(runtime, record, parsed.spec.configHash),
  );
  return {
    ...draft,
    now,
    records,
    adoption,
    volumes: await readGroupVolumes(runtime, draft, adoption),
    members,
    was,
    becomes,
    changed,
    rollsAnew,
    rolledBackTo,
    beginsRollout: begins,
    replaces: rolled,
    headline,
    aside,
    ...(await fallbackRevisionForCommit(runtime, draft, records, declaredSize(allocation))),
    barredConfigs: await configsBarredForCaller(runtime, draft, records),
    restoredFrom: await restoreSourceForNewGroup(runtime, draft, members.count),
    growthWarning: leap,
    unsigned,
  };
};

/** Finds the instances that the commit adopts. A plugin's instances can be adopted only after an unwatch or a lost table. */
const adoptionOf = async (
  runtime: Runtime,
  { parsed: { spec }, record, before, isPlugin }: RevisionDraft,
): Promise<InstanceAdoption> =>
  isEnding(record) || (isPlugin && before !== undefined)
    ? { ids: [], others: [] }
    : findInstancesToAdopt(runtime, spec.id, spec, record);

/** Whether the group is being destroyed or unwatched. A commit to such a group is refused anyway, so adoption is skipped. */
const isEnding = (record: GroupRecord | undefined): boolean =>
  record?.watch === 'destroying' || record?.watch === 'freeing';
