import { isDenial } from './denial.js';
import type { Recorder, StackEvent, Trail } from './trail.js';

/** The parts of the second stack that a run can do without, by the logical IDs of their resources. */
const PARTS = { balancer: /^(?:Balancer|Listener|Targets)/, interruption: /^Interrupt/ } as const;

export const isDeployed = ({ skipped }: Pick<Trail, 'skipped'>, part: keyof typeof PARTS): boolean =>
  !skipped.some(({ step }) => step === part);

/** Deploys again without each part that the stack's events show as denied. */
export async function deployAllowed(
  trail: Recorder,
  deploy: (without: readonly string[]) => Promise<void>,
  events: () => Promise<readonly StackEvent[]>,
): Promise<void> {
  const without = trail.skipped.map(({ step }) => step);
  try {
    await deploy(without);
  } catch (error) {
    const denials = (await events().catch(() => [])).filter(({ reason }) => isDenial(reason));
    const denied = Object.entries(PARTS).flatMap(([step, ids]) => {
      const why = denials.find(({ resource }) => ids.test(resource))?.reason;
      return why === undefined || without.includes(step) ? [] : [{ step, why }];
    });
    if (denied.length === 0) throw error;
    trail.skipped.push(...denied);
    await deployAllowed(trail, deploy, events);
  }
}
