import type { SsmNodeBackend } from '../../../lib/local/ssm/commands.js';
import type { Checks } from './checks.js';

/** The longest time for delivery and the allowance for clocks, plus the skew of the control plane's clock and a slow call. */
const LATEST_START_MS = 130_000;
const EXPIRED = 69;

/** The same nodes, with a check that no script that changes them starts long after it was sent. */
export const witnessLateCommands = (
  nodes: SsmNodeBackend,
  now: () => number,
  { check }: Checks,
): SsmNodeBackend => ({
  managed: nodes.managed,
  runOnNode: async (id, document, parameters, delivery) => {
    const sentAt = now();
    let waitedMs = 0;
    const arrived = () => {
      waitedMs = now() - sentAt;
      return delivery.arrived();
    };
    const result = await nodes.runOnNode(id, document, parameters, { ...delivery, arrived });
    if (delivery.document?.kind === 'act')
      check(
        'late',
        waitedMs <= LATEST_START_MS || result.exitCode === EXPIRED,
        () => `${document} runs on ${id} after ${waitedMs / 1000} s`,
      );
    return result;
  },
});
