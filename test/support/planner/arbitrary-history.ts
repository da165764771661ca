/**
 * Adds to a generated group what health checks, EC2's events, volumes and users leave on its members' records. Each field is set only in
 * a state in which `transition.ts` can write it. The draws are separate from those of the group, so a new one changes no group's shape.
 */

import { instanceId, orderId, volumeId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import {
  type InstanceRecord,
  isLiveMember,
  isStoppingOrStopped,
  type RolloutHealthChecks,
  type VolumeAttachmentState,
} from '../../../lib/core/member/instance.js';
import type { MemberSnapshots } from '../../../lib/core/member/member-snapshots.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import type { Situated } from './arbitrary-features.js';
import { HOUR, MINUTE, NOON, SECOND } from './planner-samples.js';
import { choicesOf } from './seeded-choices.js';

export interface HistoryOption {
  /** `false` gives the group as it is before this file's draws. */
  readonly hasHistory?: boolean;
}

/** The image and the launch template's version of every new instance. */
export const LAUNCHED_WITH = { imageId: 'ami-good', templateVersion: '1' } as const;

interface Scene extends ReturnType<typeof choicesOf> {
  readonly member: InstanceRecord;
  readonly index: number;
  readonly group: GroupRecord;
  readonly revision: Revision;
  /** Returns a time between the member's launch and now. */
  readonly recently: () => number;
}

type Draw = (scene: Scene) => Partial<InstanceRecord> | false | undefined;

const isRunning = (member: InstanceRecord): boolean =>
  member.state === 'running' && isLiveMember(member) && member.warm === undefined;

const isNew = (member: InstanceRecord): boolean => isRunning(member) && !member.everHealthy;

/** The generators make few members that a rollout has launched and not proved yet. */
const drawUnproved: Draw = ({ member, group: { rollout }, oneIn, pick }) => {
  if (rollout === undefined || member.configHash !== rollout.configHash) return false;
  if (!isRunning(member) || member.health !== 'healthy' || member.hasStandIn || oneIn(2)) return false;
  const launchedAt = NOON - pick(2, 6, 17) * MINUTE;
  const health = { health: 'unknown', healthReason: 'booting', healthSince: launchedAt } as const;
  return { ...health, launchedAt, everHealthy: false, proving: rollout.id };
};

const drawLaunch: Draw = ({ member, index, group, revision, oneIn, pick }) => ({
  ...LAUNCHED_WITH,
  instanceType: 't3.small',
  token: orderId(`o-${member.id}`),
  ...(!oneIn(10) && { privateIp: `10.0.0.${index}` }),
  ...(group.rolledBackTo && oneIn(3) && pick({ imageId: 'ami-bad' }, { templateVersion: '2' })),
  ...(group.restartBefore &&
    member.launchedAt > group.restartBefore && { afterRestart: group.restartBefore }),
  ...(revision.spec.warm &&
    member.warm === undefined &&
    oneIn(2) && { drawn: true, drawnAt: member.launchedAt - SECOND }),
  ...(member.warm === 'preparing' && oneIn(4) && { lastStartAt: member.launchedAt }),
  ...(member.everHealthy && oneIn(12) && { adoptedUnder: revision.number }),
  ...(isNew(member) && oneIn(8) && { unlisted: true, ...(oneIn(2) && { absentSince: member.launchedAt }) }),
});

const drawRolloutChecks: Draw = ({ member, recently, oneIn, pick }) => {
  if (member.proving === undefined || oneIn(5)) return false;
  const at = recently();
  const passed = { at, health: 'healthy', reason: 'passes', healthy: pick(1, 2), healthySince: at } as const;
  const failed = { at, health: 'unhealthy', reason: 'fails', healthy: 0, notHealthyAt: at } as const;
  const unknown = { ...failed, health: 'unknown' } as const;
  return {
    checks: pick<RolloutHealthChecks>(
      passed,
      passed,
      failed,
      { ...unknown, unreached: true },
      { ...unknown, initializing: {} },
      { ...unknown, failedCall: 'ssm:SendCommand' },
    ),
  };
};

/** A pass does not check a member that its rollout checks. */
const drawUnknownHealth: Draw = ({ member, pick }) =>
  member.proving === undefined &&
  isRunning(member) &&
  member.health === 'unknown' &&
  !member.unanswered &&
  pick<Partial<InstanceRecord>>(
    {},
    { unanswered: true, unreached: true },
    { unanswered: true, unasked: pick('failed', 'throttled'), failedCall: 'ssm:SendCommand' },
    { unanswered: true, unreached: true, unstarted: { failures: 0 } },
    member.everHealthy ? { sickSince: member.healthSince - MINUTE } : { initializing: {} },
  );

const drawHealthHistory: Draw = ({ member, recently, oneIn, pick }) =>
  isLiveMember(member) &&
  member.everHealthy && {
    ...(member.health !== 'healthy' && oneIn(6) && { excused: true }),
    ...(member.health === 'unhealthy' &&
      oneIn(5) && { reported: { at: member.healthSince, ...(oneIn(2) && { skipsGrace: true }) } }),
    ...(oneIn(15) && { failures: { since: NOON - HOUR, count: 3, downMs: 12 * MINUTE, lastAt: recently() } }),
    ...(oneIn(10) && { startedAgainAt: recently() }),
    ...pick<Partial<InstanceRecord>>(
      {},
      { passedChecks: ['check'] },
      member.health === 'healthy' ? { waivedCheck: 'check' } : {},
    ),
  };

const drawEvents: Draw = ({ member, revision, recently, oneIn, pick }) => ({
  ...(isLiveMember(member) &&
    oneIn(15) && { told: { state: pick('stopping', 'shutting-down', 'running'), at: recently() } }),
  ...(isLiveMember(member) &&
    oneIn(20) && {
      scheduled: [{ code: pick('instance-retirement', 'system-reboot'), at: NOON + pick(1, 300) * HOUR }],
    }),
  ...(member.state === 'shutting-down' && { endingSince: recently() }),
  ...(!isLiveMember(member) && oneIn(4) && { destroyedByUs: true, churnReason: 'unhealthy' }),
  ...(revision.spec.ephemeral &&
    (isStoppingOrStopped(member.state) || !isLiveMember(member)) &&
    oneIn(2) && { jobDoneAt: recently() }),
});

const drawDisks: Draw = ({ member, revision, oneIn, pick }) => {
  if (!isRunning(member) || member.logicalId === undefined) return false;
  const volumes = [volumeId(`vol-${member.logicalId}`)];
  const attached = { volumes, since: Math.min(NOON, member.launchedAt + pick(10, 120) * SECOND) };
  const missing = { volumes, wrong: 'is not attached' };
  const disks = isNew(member)
    ? pick<VolumeAttachmentState>(attached, missing, {
        ...missing,
        why: pick('stuck', 'refused', 'deferred'),
      })
    : attached;
  const state = member.health === 'healthy' ? pick('nearly-full', 'not-grown') : pick('full', 'read-only');
  return {
    ...(revision.volumes && { disks }),
    ...(member.everHealthy &&
      oneIn(8) && {
        diskFault: { state, mount: '/data', ...(revision.volumes && { volume: 'data' }) },
        ...(revision.quorum && oneIn(2) && { oldData: { paths: '/data/member.lost', kib: 4_096 } }),
      }),
  };
};

const drawClusterRole: Draw = ({ member, index, revision, recently, oneIn, pick }) =>
  revision.quorum !== undefined &&
  isRunning(member) &&
  (member.health === 'healthy'
    ? index === 0 && { leader: true }
    : oneIn(3) && {
        copy: { since: member.launchedAt, ...pick({}, { queued: true }, { endedAt: recently() }) },
      });

const drawMove: Draw = ({ member, index, revision, recently, oneIn }) =>
  revision.spec.repair.rebalance &&
  member.health === 'healthy' &&
  index > 0 &&
  oneIn(8) && {
    moveRefused: { at: recently(), why: 'its drain failed' },
    // The member of a move is older than the instance that has taken its place.
    ...(member.standIn && { standIn: 'usual', movedTo: instanceId('i-0'), launchedAt: NOON - 72 * HOUR }),
  };

const drawServiceHook: Draw = ({ member, revision, recently, oneIn, pick }) => {
  if (revision.spec.hooks?.beforeService === undefined || !isNew(member) || oneIn(3)) return false;
  const [token, at] = ['token', recently()];
  return {
    serviceWait: { token, timeoutSeconds: 120, at, asked: true },
    ...(oneIn(2) && { serviceAnswer: { token, at, result: pick('done', 'fail', 'more') } }),
  };
};

const drawPlugin: Draw = ({ member, revision }) =>
  revision.spec.instance.plugin === 'docker' && {
    provider: { plugin: 'docker', id: member.id },
    ...(member.state !== 'pending' && { provisionedAt: member.launchedAt }),
    ...(member.absentSince !== undefined && { missedSince: member.absentSince }),
  };

const drawTargetAnswer: Draw = ({ member, oneIn }) =>
  member.health === 'unhealthy' && oneIn(4) && { targetAnswer: { targetGroup: 'web', httpStatus: 403 } };

const drawSnapshots: Draw = ({ member, revision, recently, pick }) =>
  revision.spec.snapshots &&
  isLiveMember(member) &&
  member.everHealthy && {
    snapshots: {
      since: member.launchedAt,
      ...(revision.volumes === undefined && { losesData: true }),
      ...pick<MemberSnapshots>(
        {},
        { readyAt: recently() },
        { failed: { kind: 'refused', reason: 'denied', since: member.launchedAt } },
      ),
    },
  };

const drawBootScript: Draw = ({ member, index }) =>
  member.logicalId !== undefined &&
  isRunning(member) && {
    ...(isNew(member) && {
      boot: { script: index % 2 === 0 ? 'succeeded' : 'failed', since: member.launchedAt },
    }),
    ...(member.health === 'unhealthy' && index % 2 === 0 && { lifeless: 'guest' }),
  };

const DRAWS = [
  drawUnproved,
  drawLaunch,
  drawRolloutChecks,
  drawUnknownHealth,
  drawHealthHistory,
  drawEvents,
  drawDisks,
  drawClusterRole,
  drawMove,
  drawServiceHook,
  drawPlugin,
  drawTargetAnswer,
  drawSnapshots,
  drawBootScript,
];

/** Returns the group with a history on its members' records, and with the settings that some of those fields need. */
export const withHistory = (
  given: Situated,
  seed: number,
  { hasHistory = true }: HistoryOption,
): Situated => {
  if (!hasHistory) return given;
  const choices = choicesOf(~seed);
  const { oneIn, pick } = choices;
  const { spec, volumes, interfaces } = given.revision;
  const needsEc2 = spec.spot ?? spec.warm ?? volumes ?? interfaces;
  const beforeService = { timeoutSeconds: 120, onTimeout: pick('continue', 'fail') };
  const revision = {
    ...given.revision,
    spec: {
      ...spec,
      ...(spec.allocation.kind !== 'size' &&
        !given.revision.quorum &&
        seed % 2 === 0 && { snapshots: { everySeconds: 21_600, keep: 28 } }),
      ...(oneIn(8) && { hooks: { ...spec.hooks, beforeService } }),
      ...(needsEc2 === undefined && oneIn(15) && { instance: { plugin: 'docker', properties: {} } }),
    },
  } as Revision;
  const { imageId, templateVersion } = LAUNCHED_WITH;
  const rolledBackTo = {
    revision: revision.number,
    configHashes: [spec.configHash],
    images: [imageId],
    templateVersion,
  };
  const group: GroupRecord = {
    ...given.group,
    ...(oneIn(12) && {
      restartBefore: NOON - 6 * HOUR,
      rollsSince: revision.number,
      ...(oneIn(2) && { rolledBackTo }),
    }),
  };
  const members = given.observedAt(NOON).members.map((plain, index) => {
    const member = { ...plain };
    const recently = () => Math.max(member.launchedAt, NOON - pick(10 * SECOND, 2 * MINUTE, 8 * MINUTE));
    for (const draw of DRAWS)
      Object.assign(member, draw({ ...choices, member, index, group, revision, recently }));
    return member;
  });
  return { group, revision, observedAt: (now) => ({ ...given.observedAt(now), members }) };
};
