import { RefusedError } from '../../core/base/errors.js';
import { groupId } from '../../core/base/ids.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { isoTimestamp } from './iso.js';

/**
 * The pseudo group ID under which the events of emergencies are stored. A real group with this ID causes no confusion, because
 * groups have no event of the same name.
 */
const EMERGENCY_EVENTS_ID = groupId('emergencies');

/** How long the emergency role may commit without signatures. */
const EMERGENCY_MS = 3_600_000;

/** Declares an emergency by publishing an event. The event is its only record, so no unsigned commit can happen unannounced. */
export const declareEmergency = async (
  runtime: Runtime,
  { Reason }: ApiParams<'Group.DeclareEmergency'>,
): Promise<ApiResult<'Group.DeclareEmergency'>> => {
  if (runtime.signers === undefined) throw new RefusedError('documents need no signatures here');
  const now = runtime.clock.now();
  const Until = isoTimestamp(now + EMERGENCY_MS);
  const words = `commits by the emergency role need no signatures until ${Until}: ${Reason}`;
  await publishEvents(runtime, [groupEvent(now, 'emergency.declared', EMERGENCY_EVENTS_ID, words)]);
  return { Until };
};

export const isEmergencyDeclared = async ({
  store,
  clock,
}: Pick<Runtime, 'store' | 'clock'>): Promise<boolean> => {
  const now = clock.now();
  const events = await store.events(EMERGENCY_EVENTS_ID, {
    after: isoTimestamp(now - EMERGENCY_MS),
    limit: 1000,
    now,
  });
  return events.some(({ event, time }) => event === 'emergency.declared' && time > now - EMERGENCY_MS);
};
