import type { GroupStateView } from '../app/api-types.js';
import type { ProblemCard } from './protocol.js';

const EC2_COMMAND = /^aws ec2 (start|stop|terminate)-instances --instance-ids (.+)$/;

/**
 * Adds a button to each suggested step whose AWS CLI command was removed because that CLI cannot reach the local cloud. The
 * original commands are read from `state`.
 */
export const addLocalCloudButtonsToSteps = <Card extends ProblemCard>(
  problem: Card,
  state: GroupStateView | undefined,
): Card => ({
  ...problem,
  next: problem.next.map((step) => {
    const original = state?.Problems.flatMap(({ Steps = [] }) => Steps).find(
      ({ Does }) => Does === step.does,
    );
    const [, verb, ids = ''] = EC2_COMMAND.exec(original?.Command ?? '') ?? [];
    const kind = (['start', 'stop', 'terminate'] as const).find((it) => it === verb);
    if (step.command !== undefined || kind === undefined) return step;
    return { ...step, inCloud: { kind, instances: ids.split(' ').filter((id) => id.startsWith('i-')) } };
  }),
});
