import { plural } from '../../../core/text/plural.js';
import { withoutLabel } from '../../../core/text/repeats.js';
import type { RolloutStep, RolloutView } from '../../protocol.js';
import type { ColorTone } from './bucket.js';
import type { IconName } from './group-status.js';
import { twoUnitDurationText } from './time.js';

const LOOKS: Readonly<Record<string, { word: string; tone: ColorTone; sign: IconName }>> = {
  running: { word: 'updating', tone: 'busy', sign: 'turn' },
  paused: { word: 'paused', tone: 'doubt', sign: 'pause' },
  succeeded: { word: 'succeeded', tone: 'good', sign: 'check' },
  failed: { word: 'failed', tone: 'bad', sign: 'cross' },
  'rolling-back': { word: 'rolling back', tone: 'busy', sign: 'turn' },
  'rolled-back': { word: 'rolled back', tone: 'doubt', sign: 'check' },
  superseded: { word: 'superseded', tone: 'still', sign: 'dash' },
  stopped: { word: 'stopped', tone: 'doubt', sign: 'pause' },
};

export const rolloutBadgeOf = (
  status: string,
): { readonly word: string; readonly tone: ColorTone; readonly sign: IconName } =>
  LOOKS[status] ?? { word: status, tone: 'still', sign: 'dash' };

/** Removes a leading status from a reason, since the status is shown before it. */
export const rolloutReasonText = (status: string, reason: string): string =>
  withoutLabel(reason, rolloutBadgeOf(status).word);

/** Formats a rollout's details, such as `rollback · 2 in health checks · 1 failure`. */
export const rolloutFactsText = ({ batch, failures, isRollback }: RolloutView): string =>
  [
    ...(isRollback ? ['rollback'] : []),
    ...(batch > 0 ? [`${batch} in health checks`] : []),
    ...(failures > 0 ? [plural(failures, 'failure')] : []),
  ].join(' · ');

/** The completed share, from 0 to 1. An empty rollout is complete. */
export const rolloutCompletedShare = ({
  replaced,
  total,
}: Pick<RolloutView, 'replaced' | 'total'>): number => (total === 0 ? 1 : Math.min(1, replaced / total));

/** The name and the extent of a step, in a rollout of `total` instances. */
export const rolloutStepLabel = (
  step: RolloutStep,
  total: number,
): { readonly name: string; readonly detail: string } => {
  switch (step.kind) {
    case 'canary':
      return { name: 'Canary', detail: plural(step.upTo, 'instance') };
    case 'canary-bake':
      return { name: 'Canary bake', detail: twoUnitDurationText(step.waitMs) };
    case 'replace':
      return {
        name: 'Replace',
        detail: step.upTo === total ? `all ${total}` : `up to ${step.upTo} of ${total}`,
      };
    case 'checkpoint':
      return {
        name: `Checkpoint ${step.atPercent}%`,
        detail: step.wait === 'approval' ? 'approval' : twoUnitDurationText(step.wait),
      };
    case 'grow':
      return { name: 'Scale out', detail: `to ${step.size}` };
    case 'bake':
      return { name: 'Bake', detail: twoUnitDurationText(step.waitMs) };
  }
};
