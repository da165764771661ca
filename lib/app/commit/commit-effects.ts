import type { Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { RolledBackTo } from '../../core/member/outdated.js';
import { retainedIds } from '../../core/member/retained.js';
import { keptMembers } from '../../core/revision/kept-members.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { declaredSize } from '../../core/spec/group-spec.js';
import type { Runtime } from '../runtime.js';
import { sizedNow } from '../window/limits-in-force.js';
import { withAdoptedSize } from './adopted-size.js';
import { type Adoption, findAdoption } from './adoption.js';
import type { Fallback } from './commit-fallback.js';
import { barredConfigs, commitFallback } from './commit-fallback.js';
import { type Compared, compareMembers } from './compare-members.js';
import type { Draft } from './draft-revision.js';
import { explainAside } from './explain/explain-aside.js';
import { explainSize } from './explain/explain-members.js';
import { leadsTo } from './explain/explain-rollout.js';
import type { Findings } from './findings.js';
import { type GroupVolumes, readGroupVolumes } from './group-volumes.js';
import { suddenGrowth } from './growth.js';
import { rollsBack } from './origin.js';
import { missingSignatures } from './require-signed.js';
import { restoredFromAfter } from './restored-from.js';
import { rollbackAdvice } from './rollback-advice.js';

/** A drafted revision, and its effects on the group's members. */
export interface CommitEffects extends Draft {
  readonly now: Instant;
  /** The members, without the warm pool and retained instances. */
  readonly records: readonly InstanceRecord[];
  readonly adoption: Adoption;
  /** Absent if the group cannot have any. */
  readonly volumes: GroupVolumes | undefined;
  readonly members: Compared;
  /** `before` and `revision` with their effective sizes, which `Scaling` may make differ from the declared ones. */
  readonly was: Revision | undefined;
  readonly becomes: Revision;
  readonly changed: boolean;
  /** The commit changes the config or restarts the group. */
  readonly rollsAnew: boolean;
  readonly rolledBackTo?: RolledBackTo;
  /** The commit begins a rollout. */
  readonly begins: boolean;
  /** InfraKit's plan string. */
  readonly headline: string;
  readonly aside: Findings;
  readonly fallback: Fallback | undefined;
  readonly fallbackLimit: GroupRecord['fallbackLimit'];
  readonly barredConfigs: GroupRecord['barredConfigs'];
  readonly restoredFrom: GroupRecord['restoredFrom'];
  readonly leap: string | undefined;
  readonly unsigned: string | undefined;
}

/** Reads the members and the instances to adopt, and compares them with the drafted revision. */
export const commitEffects = async (runtime: Runtime, asked: Draft): Promise<CommitEffects> => {
  const adoption = await adoptionOf(runtime, asked);
  const draft = withAdoptedSize(runtime, asked, adoption);
  const { origin, parsed, record, before, revision, isRepeated } = draft;
  const { id } = parsed.spec;
  const all = record === undefined ? [] : await runtime.store.instances(id);
  const retained = retainedIds(record);
  const records = all.filter((member) => member.warm === undefined && !retained.includes(member.id));
  const rollsAnew = origin.restart === true || before?.spec.configHash !== parsed.spec.configHash;
  // A rollback that cannot restore the target's encryption needs other members.
  const targetConfig =
    parsed.spec.configHash === draft.written.spec.configHash ? origin.targetConfig : undefined;
  const rolledBackTo =
    record && rollsAnew && rollsBack(origin)
      ? keptMembers(record, { revision, before, restores: origin.restores, targetConfig, members: all })
      : undefined;
  const inForce = {
    rolledBackTo: rolledBackTo ?? record?.rolledBackTo,
    configHash: parsed.spec.configHash,
    ...(rollsAnew ? {} : { restartBefore: record?.restartBefore }),
    ...(origin.restart ? { restartBefore: Number.POSITIVE_INFINITY } : {}),
    rolls: rollsAnew || record?.rolls === true,
    rollsSince: rollsAnew ? revision.number : record?.rollsSince,
  };
  const members = compareMembers(record, records, adoption, inForce);
  const now = runtime.clock.now();
  const sized = record?.watch === 'destroyed' ? undefined : record;
  const [was, becomes] = [before && sizedNow(before, now, sized), sizedNow(revision, now, sized)];
  const { outdated } = members;
  const changed = before === undefined || !isRepeated || adoption.ids.length > 0;
  // The plan does not claim replacements that belong to a running or held rollout.
  const begins =
    outdated > 0 &&
    parsed.spec.updating.strategy === 'rolling' &&
    (rollsAnew || !leadsTo(record?.rollout, revision));
  const { allocation } = becomes.spec;
  const aside = explainAside({ record, records, declared: inForce, rolls: begins, allocation, now });
  const rolled = begins ? outdated - aside.skipped : 0;
  const headline = explainSize(was, becomes, { ...members, count: members.count - aside.skipped }, rolled);
  const leap = suddenGrowth(was, becomes);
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
    begins,
    headline,
    aside,
    ...(await commitFallback(runtime, draft, records, declaredSize(allocation))),
    barredConfigs: await barredConfigs(runtime, draft, records),
    restoredFrom: await restoredFromAfter(runtime, draft, members.count),
    leap,
    unsigned,
  };
};

/** Only an unwatch or a lost table leaves a plugin's instances to adopt. */
const adoptionOf = async (
  runtime: Runtime,
  { parsed: { spec }, record, before, isPlugin }: Draft,
): Promise<Adoption> =>
  isEnding(record) || (isPlugin && before !== undefined)
    ? { ids: [], others: [] }
    : findAdoption(runtime, spec.id, spec, record);

/** A commit to such a group is refused anyway, so adoption is skipped. */
const isEnding = (record: GroupRecord | undefined): boolean =>
  record?.watch === 'destroying' || record?.watch === 'freeing';
