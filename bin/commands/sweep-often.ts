import { setTimeout as pause } from 'node:timers/promises';
import type { LocalControlPlane } from '../../lib/local/deploy-local.js';
import type { LocalCloud } from '../../lib/local/local-cloud.js';

/** On AWS the sweep looks once a minute. Somebody who watches waits no longer than this, in milliseconds. */
const SWEEP_MS = 15_000;

/** Runs the sweep between its scheduled runs as well, until the clock stops. */
export const sweepOften = (cloud: Pick<LocalCloud, 'clock' | 'lambda'>, plane: LocalControlPlane): void => {
  const { clock, lambda } = cloud;
  clock.at(clock.now() + SWEEP_MS, () => {
    lambda.invokeLater(plane.functionName('sweep'), {});
    sweepOften(cloud, plane);
  });
};

/** A slow instance plugin must not delay the start for longer. */
const FIRST_SWEEP_MS = 5_000;

/** Runs one sweep now. After a restart, `status` would otherwise report the downtime as a sweep that has stopped. */
export const sweepNow = (
  { lambda }: Pick<LocalCloud, 'lambda'>,
  plane: LocalControlPlane,
): Promise<unknown> =>
  Promise.race([
    lambda.invoke(plane.functionName('sweep'), {}),
    pause(FIRST_SWEEP_MS, undefined, { ref: false }),
  ]);
