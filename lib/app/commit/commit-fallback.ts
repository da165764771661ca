import type { ConfigHash } from '../../core/base/ids.js';
import type {
  GroupRecord,
  SteadyRevision,
  SteadyRevisionInstanceLimit,
} from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { isLiveMember } from '../../core/member/instance.js';
import { maxInstancesOfEarlierConfig } from '../../core/revision/fallback-limit.js';
import {
  currentRollback,
  nextSteadyRevision,
  steadyRevisionForRelease,
  withdrawnRevisionStillLaunched,
} from '../../core/revision/rollback-target.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { Runtime } from '../runtime.js';
import type { RevisionDraft } from './draft-revision.js';
import { loadRevisionIfReadable } from './draft-revision.js';
import { isRollbackOrigin } from './origin.js';
import { isRevisionStillSigned } from './require-signed.js';
import { teamLaunchRefusal } from './team-limits.js';

/** The last converged revision, from which missing instances are launched until the newly committed one is verified. */
export interface FallbackRevision {
  readonly revision: Revision;
  readonly limit: SteadyRevisionInstanceLimit | undefined;
  /** A rollback has withdrawn this revision, but a newer release interrupted that rollback, so this revision is still used. */
  readonly isWithdrawn?: boolean;
}

/**
 * Returns the revision from which missing instances launch until the commit is verified, and a limit on those launches if the
 * caller may not roll back to that revision. The limit is stored, because a reconcile pass knows neither the trusted signers nor
 * the teams.
 */
export const fallbackRevisionForCommit = async (
  runtime: Runtime,
  draft: RevisionDraft,
  members: readonly InstanceRecord[],
  size: number,
): Promise<{
  readonly fallback: FallbackRevision | undefined;
  readonly fallbackLimit: SteadyRevisionInstanceLimit | undefined;
}> => {
  const { record, revision, origin } = draft;
  const isRelease =
    !isRollbackOrigin(origin) && (origin.restart || record?.configHash !== revision.spec.configHash);
  const steady = record && isRelease ? steadyRevisionForRelease(record) : record?.steady;
  const fallback = await fallbackTo(runtime, draft, steady, members, size);
  const other = record && nextSteadyRevision({ ...record, steady });
  const next = (await fallbackTo(runtime, draft, other, members, size))?.limit;
  const isWithdrawn =
    record !== undefined &&
    (isRelease || currentRollback(record) === undefined) &&
    withdrawnRevisionStillLaunched({ ...record, steady }) !== undefined;
  return {
    fallback: fallback && { ...fallback, isWithdrawn },
    fallbackLimit: fallback?.limit ? { ...fallback.limit, ...(next && { next }) } : next,
  };
};

const fallbackTo = async (
  runtime: Runtime,
  { record, before, revision: { spec }, origin }: RevisionDraft,
  steady: SteadyRevision | undefined,
  members: readonly InstanceRecord[],
  size: number,
): Promise<FallbackRevision | undefined> => {
  if (
    record === undefined ||
    before === undefined ||
    steady === undefined ||
    steady.configHash === spec.configHash
  )
    return undefined;
  const { number, specHash, configHash } = steady;
  const revision = await loadRevisionIfReadable(runtime, { id: record.id, specHash, revision: number });
  if (revision === undefined) return undefined;
  // An earlier limit on launches from the fallback revision stays in force if the commit keeps the config, as a scale does.
  const earlier =
    before.spec.configHash === spec.configHash ? maxInstancesOfEarlierConfig(record, configHash) : undefined;
  if (mayUse(runtime, record, origin, revision) && earlier === undefined)
    return { revision, limit: undefined };
  const running = members.filter((it) => isLiveMember(it) && it.configHash === configHash).length;
  return { revision, limit: { configHash, instances: Math.min(size, earlier ?? running) } };
};

const mayUse = (
  runtime: Runtime,
  record: GroupRecord,
  origin: RevisionDraft['origin'],
  revision: Revision,
): boolean =>
  !origin.limitsFallback &&
  isRevisionStillSigned(runtime, record, revision.number) &&
  (runtime.team === undefined || teamLaunchRefusal(runtime, runtime.team, revision) === undefined);

/**
 * Returns the configs of current members that the caller could not roll back to. A cluster may heal from any revision that its
 * members run, so the decision is stored for each config.
 */
export const configsBarredForCaller = async (
  runtime: Runtime,
  { record, before, revision: { spec, quorum }, origin }: RevisionDraft,
  members: readonly InstanceRecord[],
): Promise<readonly ConfigHash[] | undefined> => {
  if (record === undefined || quorum === undefined) return undefined;
  const inUse = new Set([record.configHash, ...members.filter(isLiveMember).map((it) => it.configHash)]);
  const earlier = before?.spec.configHash === spec.configHash ? record.barredConfigs : undefined;
  const barred: ConfigHash[] = [];
  for (const { number, specHash, configHash } of record.history) {
    if (configHash === spec.configHash || !inUse.delete(configHash)) continue;
    const revision = await loadRevisionIfReadable(runtime, { id: record.id, specHash, revision: number });
    if (earlier?.includes(configHash) || (revision && !mayUse(runtime, record, origin, revision)))
      barred.push(configHash);
  }
  return barred.length === 0 ? undefined : barred;
};
