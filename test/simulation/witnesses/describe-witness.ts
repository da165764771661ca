import type { InstanceView } from '../../../lib/app/api-types.js';
import { pinnedImages } from './budget.js';
import { DESCRIBE_MS, type Described, NOTICED_MS } from './described.js';
import { SKEW_MS } from './trouble.js';
import { isUnordered } from './truth.js';

const ENDED: ReadonlySet<string> = new Set(['shutting-down', 'terminated']);

type Say = (holds: boolean, what: () => string) => void;

/** Compares what `describe` says with the cloud's own books. What can change is judged only when the control plane had time to learn it. */
export const checkDescription = (described: Described): void => {
  const { name, view, isCalm, check, skip } = described;
  const say: Say = (holds, what) => check('describe', holds, () => `${name}: ${what()}`);
  for (const listed of view.Instances) checkIdentity(described, listed, say);
  if (!isCalm) {
    skip('describe');
    return;
  }
  for (const listed of view.Instances) checkState(described, listed, say);
  checkCounts(described, say);
};

/** These facts never change, so no fault excuses a wrong one. */
const checkIdentity = (
  { cloud, plane, group, view, trouble }: Described,
  listed: InstanceView,
  say: Say,
): void => {
  const entry = cloud.ec2.books.get(listed.ID);
  say(entry !== undefined, () => `${listed.ID} never existed`);
  if (entry === undefined || isUnordered(entry)) return;
  const { tagsAtLaunch: tags } = entry;
  const facts = {
    Zone: entry.zone,
    InstanceType: entry.instanceType,
    PrivateIP: entry.privateIp,
    LogicalID: tags['infrakit.logical_id'],
    ConfigHash: tags['infrakit.config.hash'],
  };
  for (const key of Object.keys(facts) as (keyof typeof facts)[])
    if (listed[key] !== undefined)
      say(listed[key] === facts[key], () => `${key} of ${listed.ID} is ${facts[key]}, not ${listed[key]}`);
  if (!listed.UpToDate || ENDED.has(entry.state)) return;
  // A restart keeps an instance whose launch a fault or a clock has delayed (docs/internals/protocol.md#known-limits).
  const afterRestart = (cloud.ec2.instance(entry.id)?.launchedAt ?? 0) - (group.restartBefore ?? 0);
  const mayBeKept = afterRestart >= 0 && (afterRestart < SKEW_MS || Number.isFinite(trouble.lastAt));
  const images = mayBeKept ? [] : pinnedImages(plane.table, group);
  say(
    facts.ConfigHash === view.ConfigHash && (images.length === 0 || images.includes(entry.imageId)),
    () => `${listed.ID} is called up to date with ${facts.ConfigHash} and ${entry.imageId}`,
  );
};

const checkState = ({ cloud, truth, now, view }: Described, listed: InstanceView, say: Say): void => {
  const { ID, State, Bucket, Spot = false } = listed;
  if (now - truth.changedAt(ID) < NOTICED_MS) return;
  const state = cloud.ec2.books.get(ID)?.state;
  // These two states may be shown for longer (docs/internals/protocol.md#known-limits).
  const rolledAt = view.Rollout && Date.parse(view.Rollout.EndedAt ?? new Date(now).toISOString());
  if (State === 'shutting-down' && listed.LogicalID === undefined && now - (rolledAt ?? 0) < NOTICED_MS)
    return;
  if (State === 'pending' && (listed.Proving || view.OpenOrders.some(({ Instance }) => Instance === ID)))
    return;
  say(State === state, () => `${ID} is called ${State}, and is ${state}`);
  if (state !== 'running') return;
  say(Spot === truth.isSpot(ID), () => `${ID} is described with Spot ${Spot}`);
  if (truth.unchangedFor(ID) < NOTICED_MS || (Bucket !== 'healthy' && Bucket !== 'unhealthy')) return;
  say((Bucket === 'healthy') === truth.isAvailable(ID), () => `${ID} is called ${Bucket}: ${listed.Reason}`);
};

/**
 * For how long today's failures have kept a group short; without limit if it lacks an instance. Descriptions alone would join two
 * failures if the group was whole between them for less than their period.
 */
const shortFor = ({ truth, members, view }: Described): number => {
  const ages = members.filter(({ id }) => !truth.isAvailable(id)).map(({ id }) => truth.unchangedFor(id));
  return ages.sort((a, b) => b - a)[members.length - view.Declared] ?? Number.POSITIVE_INFINITY;
};

const checkCounts = (described: Described, say: Say): void => {
  const { truth, plane, group, view, members, now, isQuiet, lasted } = described;
  const waiting = truth.waiting(plane.stack, group.id);
  for (const { id } of [...members, ...waiting])
    if (now - truth.changedAt(id) >= NOTICED_MS)
      say(
        view.Instances.some(({ ID }) => ID === id),
        () => `${id} is not listed`,
      );
  const isSilent = !view.Converged && view.Reasons.length + view.OpenOrders.length === 0;
  say(lasted('silent', isSilent) < NOTICED_MS, () => 'it is not converged, and gives no reason');
  const inService = members.filter(({ id }) => truth.isAvailable(id)).length;
  const calledConvergedFor = lasted('called converged', view.Converged && inService < view.Declared);
  say(
    Math.min(calledConvergedFor, shortFor(described)) < NOTICED_MS,
    () => `it is called converged with ${inService} of ${view.Declared} in service`,
  );
  if (!isQuiet || view.OpenOrders.length > 0) return;
  if (view.Warm !== undefined) {
    const stopped = waiting.filter(({ state }) => state === 'stopped').length;
    say(view.Warm.Ready <= stopped, () => `${view.Warm?.Ready} warm ones are called ready, ${stopped} are`);
  }
  if (view.Spot !== undefined && view.Instances.every(({ Bucket }) => Bucket === 'healthy')) {
    const spot = members.filter(({ id }) => truth.isSpot(id)).length;
    // A standby that has just run out changes the count before any pass has stored it. Its timer is left to the next sweep.
    const isWrong = view.Spot.Instances !== spot;
    say(
      lasted('Spot count', isWrong) <= 2 * DESCRIBE_MS,
      () => `${view.Spot?.Instances} are called Spot, ${spot} are`,
    );
  }
};
