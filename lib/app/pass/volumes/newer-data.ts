/** Gathers the facts for the marks of `lib/core/rollout/newer-data.ts`, and stores the marks. */

import { contentHash } from '../../../core/base/content-hash.js';
import type { InstanceId, Instant } from '../../../core/base/ids.js';
import type { Json } from '../../../core/base/json.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import { DIVERGED_AFTER_MS } from '../../../core/group/group-status.js';
import { type ClassifiedMember, classifyMembers } from '../../../core/member/classify.js';
import { terminatingInstances } from '../../../core/order.js';
import { fallbackRevisionOf } from '../../../core/revision/untried.js';
import {
  hasNotServed,
  markNewerData,
  protectsNewerData,
  releaseInstancesWithVolumes,
  type WriteFindings,
  wasSeenOnline,
} from '../../../core/rollout/newer-data.js';
import { isMemberRunning } from '../../health/ask-health.js';
import { runHealthProbe } from '../../health/run-probe.js';
import { loadLastConvergedRevision } from '../look/observation-of.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

/** The node ends its search after 20 seconds. */
const SEARCH_MS = 23_000;
/** The time that the search leaves to its pass, which begins no round of actions with less than 35 seconds. */
const ACTING_MS = 38_000;

/** Updates the marks of the volumes that a release may have written. It runs before each plan that could repair their pets. */
export const updateNewerDataMarks = async (state: PassState): Promise<void> => {
  const { group, revision, records } = state;
  if (group.volumes === undefined || group.watch !== 'watched') return;
  const older = protectsNewerData(group, revision)
    ? fallbackRevisionOf(group, revision, await loadLastConvergedRevision(state))
    : undefined;
  const volumes = markNewerData(group, older, records, older ? await readWriteFindings(state) : new Map());
  if (contentHash(volumes as unknown as Json) !== contentHash(group.volumes as unknown as Json))
    await saveGroupRecord(state, { volumes }, false);
};

const readWriteFindings = async (state: PassState): Promise<ReadonlyMap<InstanceId, WriteFindings>> => {
  const { group, revision, records, runtime } = state;
  const ending = terminatingInstances(group.orders);
  const booting = releaseInstancesWithVolumes(group, records).filter(
    (it) => isMemberRunning(it) && hasNotServed(group, it) && !ending.has(it.id),
  );
  if (booting.length === 0) return new Map();
  const due = classifyMembers(records, group, revision, runtime.clock.now())
    .filter(({ member }) => booting.includes(member))
    .filter((entry) => mayBeTerminatedNow(group, entry) || isReportedDown(group, entry, runtime.clock.now()))
    .map(({ member }) => member.id);
  const unseen = booting.filter((it) => !wasSeenOnline(group, it)).map(({ id }) => id);
  const online =
    unseen.length > 0 ? await undefinedIfAwsCallFails(state, runtime.shell.online(unseen)) : undefined;
  const checks =
    due.length > 0 ? await undefinedIfAwsCallFails(state, runtime.instances.statusChecks(due)) : undefined;
  const written = await searchForWrites(state, due);
  return new Map(
    booting.map(({ id }) => {
      const failedCheck = (['system', 'instance'] as const).find(
        (it) => checks?.get(id)?.[it] === 'impaired',
      );
      return [id, { isOnline: online?.has(id), hasWritten: written.get(id), failedCheck }];
    }),
  );
};

/** Whether this pass may terminate the member: it has failed, a later commit has outdated it, or a user has named it. */
const mayBeTerminatedNow = (
  { rollout, destroying }: GroupRecord,
  { bucket, outdated, member: { id } }: ClassifiedMember,
): boolean =>
  bucket === 'unhealthy' ||
  outdated ||
  rollout?.failed.includes(id) === true ||
  destroying.some(({ instance }) => instance === id);

/** Whether `status` reports the member's pet as down. Its steps depend on whether the release has written. */
const isReportedDown = ({ status }: GroupRecord, { member }: ClassifiedMember, now: Instant): boolean =>
  (status.downPets ?? []).some(
    ({ name, since }) => name === member.logicalId && now >= since + DIVERGED_AFTER_MS,
  );

const SEARCH_ANSWER = /^volumes (written|unwritten)\nend 1\n?$/;

/** Returns whether each node that answers has written to its volumes. */
const searchForWrites = async (
  state: PassState,
  ids: readonly InstanceId[],
): Promise<ReadonlyMap<InstanceId, boolean>> => {
  const { runtime } = state;
  // Every flavor mounts its volumes with the same script, so the search of `vanilla` serves them all.
  const command = runtime.flavors.find('vanilla')?.volumeWrites?.();
  const waitMs = Math.min(SEARCH_MS, state.invocation.deadline - runtime.clock.now() - ACTING_MS);
  if (command === undefined || ids.length === 0 || waitMs <= 0) return new Map();
  const { answer } = await runHealthProbe({ ...runtime, waitMs }, { kind: 'each', command }, ids);
  return new Map(
    [...(answer.kind === 'output' ? answer.byInstance : [])].flatMap(([id, { exitCode, stdout }]) => {
      const verdict = exitCode === 0 ? SEARCH_ANSWER.exec(stdout)?.[1] : undefined;
      return verdict === undefined ? [] : [[id, verdict === 'written'] as const];
    }),
  );
};
