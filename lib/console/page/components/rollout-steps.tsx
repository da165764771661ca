import type { RolloutView } from '../../protocol.js';
import type { StatusBadge } from '../format/group-status.js';
import { rolloutStepLabel } from '../format/rollout.js';
import { Glyph } from './glyph.js';

interface RolloutStepsProps {
  readonly rollout: RolloutView;
  /** The rollout's colour and icon, which the current step gets. */
  readonly look: StatusBadge;
}

/** The steps of a rollout in order: canary, bakes, replacements and checkpoints. */
export const RolloutSteps = ({ rollout: { steps, total }, look }: RolloutStepsProps) => {
  const looks = {
    done: { tone: 'good', sign: 'check', word: 'done' },
    current: look,
    pending: { tone: 'still', sign: 'dot', word: 'pending' },
  } as const;
  return steps.length === 0 ? null : (
    <ol class="steps" aria-label="Steps">
      {steps.map((step) => {
        const { name, detail } = rolloutStepLabel(step, total);
        const { tone, sign, word } = looks[step.state];
        return (
          <li
            key={`${name} ${detail}`}
            class={tone}
            aria-current={step.state === 'current' ? 'step' : undefined}
          >
            <span class="step-name">
              <Glyph sign={sign} /> {name}
            </span>{' '}
            <span class="soft">{detail}</span>
            <span class="unseen">, {word}</span>
          </li>
        );
      })}
    </ol>
  );
};
