import type { EventView } from '../app/api-types.js';
import { parseIsoInstant } from './instant-of.js';
import type { TimelineEvent } from './protocol.js';
import { toAuthorField } from './view-by.js';

export const toTimelineEvent = ({
  Key,
  Time,
  Event,
  Instance,
  Instances,
  Reason,
  Pool,
  SpotFull,
  ...event
}: EventView): TimelineEvent => ({
  key: Key,
  time: parseIsoInstant(Time),
  event: Event,
  ...(Instance === undefined ? {} : { instance: Instance }),
  ...(Instances === undefined ? {} : { instances: Instances }),
  reason: Reason,
  ...((Pool ?? SpotFull) === undefined ? {} : { facts: { pool: Pool, spotFull: SpotFull } }),
  ...toAuthorField(event),
});
