import { activeEvacuations } from '../../../lib/core/group/evacuation.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { isScheduleOpen, isWindowOpen } from '../generators/cron.js';
import { FEATURES, type Feature } from '../generators/features.js';
import { TARGET_GROUP } from '../generators/spec-of.js';
import type { Plane } from '../runner/plane.js';
import { limitsAbout, pinnedImages, propertiesOf, within } from './budget.js';
import type { Truth } from './truth.js';

const DAY_MS = 86_400_000;
/** A start of a warm member and the end of a runner are instants. They act while the group deals with them. */
const AFTERMATH_MS = 30_000;

/**
 * The features that act in a group right now. A key in the document is never enough: the feature has to be changing an instance, or
 * holding back a change that is due.
 */
export const actingFeatures = (
  cloud: LocalCloud,
  truth: Truth,
  { stack, table }: Plane,
  group: GroupRecord,
): ReadonlySet<Feature> => {
  const now = cloud.clock.now();
  const properties = propertiesOf(table, group);
  const { Updating = {}, Scaling, Allocation, Lifetime, Instance } = Object(properties);
  const { rollout, orders, status } = group;
  const members = truth.members(stack, group.id);
  const ever = truth.shown(stack, group.id, Number.POSITIVE_INFINITY);
  const images = pinnedImages(table, group);
  const hasOldImage = ({ imageId }: TrueInstanceState) => images.length > 0 && !images.includes(imageId);
  const isOutdated = (it: TrueInstanceState) =>
    it.tags['infrakit.config.hash'] !== group.configHash || hasOldImage(it);
  const isExpired = (it: TrueInstanceState) => Lifetime !== undefined && now - truth.launchedAt(it) >= DAY_MS;
  const isEvacuated = ({ zone }: TrueInstanceState) =>
    activeEvacuations(group.evacuations, now).some((it) => it.zone === zone);
  const isBooting = ({ id }: TrueInstanceState) => !truth.wasAvailable(id);
  const aside = (as: string) =>
    members.filter(({ id }) =>
      group.aside?.some(
        (it) => it.instance === id && it.as === as && now < it.until && (as === 'protected' || it.since),
      ),
    );
  const succeedsAnother = ({ id, tags }: TrueInstanceState) =>
    ever.some((it) => it.id !== id && it.tagsAtLaunch['infrakit.logical_id'] === tags['infrakit.logical_id']);

  const track = Scaling?.Track?.[0].Queue === undefined ? undefined : Scaling.Track[0];
  const asked: number = track
    ? Math.ceil(cloud.sqs.find(track.Queue).messages().length / track.PerInstance)
    : Allocation.Size;
  const [, limits] = limitsAbout(properties, now) ?? [];
  const needed = limits && within(asked, limits);
  const rolls = isRolloutRunning(rollout) && !rollout.opportunistic;
  const isDue = (it: TrueInstanceState) => isOutdated(it) || isExpired(it);

  const acts: Readonly<Record<Feature, () => boolean | undefined>> = {
    rolling: () => rolls && members.some((it) => isOutdated(it) || isBooting(it)),
    opportunistic: () =>
      Updating.Strategy === 'opportunistic' &&
      members.some((it) => isOutdated(it) || (isRolloutRunning(rollout) && isBooting(it))),
    canary: () =>
      Updating.Canary !== undefined &&
      rolls &&
      rollout.phase.startsWith('canary') &&
      members.some((it) => !isOutdated(it)),
    window: () => Updating.MaintenanceWindows && !isWindowOpen(now) && rolls && members.some(isDue),
    schedule: () =>
      Scaling?.Schedules &&
      isScheduleOpen(now) &&
      status.declared === needed &&
      needed !== within(asked, { min: Scaling.Min, max: Scaling.Max }),
    load: () =>
      track &&
      group.scaled !== undefined &&
      within(asked, { min: Scaling.Min, max: Scaling.Max }) !== members.length,
    'size 0': () => status.revision === group.revision && status.declared === 0 && ever.length > 0,
    Spot: () => members.some((it) => truth.isSpot(it.id) && (truth.leaving.has(it.id) || isBooting(it))),
    Warm: () =>
      truth.waiting(stack, group.id).some(({ state }) => state !== 'stopped') ||
      members.some((it) => isBooting(it) && cloud.ec2.books.get(it.id)?.tagsAtLaunch['holdfast.warm']),
    Hooks: () =>
      members.some(({ id }) => truth.exceptions.unprepared.has(id)) ||
      orders.some((it) => it.kind === 'drain' && it.hook?.at !== undefined && it.hook.over === undefined),
    Ephemeral: () =>
      ever.some(({ id, endedAt = 0 }) => truth.finished.has(id) && now - endedAt < AFTERMATH_MS),
    Lifetime: () => members.some(isExpired),
    Refresh: () => group.history[0]?.origin === 'refresh' && members.some(hasOldImage),
    volumes: () =>
      members.some((it) => truth.disksOf(it.id).length > 0 && isBooting(it) && succeedsAnother(it)),
    interfaces: () =>
      Instance.Properties.NetworkInterfaceIds && members.some((it) => isBooting(it) && succeedsAnother(it)),
    protect: () =>
      aside('protected').some((it) => isDue(it) || isEvacuated(it) || members.length > status.declared),
    standby: () => aside('standby').length > 0,
    evacuation: () => members.some(isEvacuated),
    freeze: () =>
      [group.freeze, group.fleetFreeze].some((it) => it !== undefined && now < (it.until ?? now + 1)) &&
      (members.length !== status.declared ||
        orders.length > 0 ||
        members.some((it) => isDue(it) || isBooting(it))),
    'target groups': () =>
      Instance.Properties.TargetGroupARNs &&
      cloud.elb.targets(TARGET_GROUP).some(({ state }) => state === 'initial' || state === 'draining'),
  };
  return new Set(FEATURES.filter((feature) => acts[feature]()));
};
