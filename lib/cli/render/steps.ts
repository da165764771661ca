import type { AdviceStepView } from '../../app/views/api-views.js';
import { escapeToOneLine } from './terminal-text.js';
import { utcTimeText } from './time.js';
import { hangingIndentText } from './wrap.js';

/** Describes a step as a phrase that can stand alone. */
export const describeRemediationStep = ({ Kind, Does, Until }: AdviceStepView): string =>
  Kind === 'wait' ? `wait${Until === undefined ? '' : ` until ${utcTimeText(Until)} UTC`}: ${Does}` : Does;

/** Numbered steps, with "or:" between alternatives. A command has a line of its own and is never wrapped, so that it can be pasted. */
export const formatRemediationSteps = (steps: readonly AdviceStepView[], width: number): readonly string[] =>
  steps.flatMap((step, index) => [
    ...(step.Alternative ? ['  or:'] : []),
    ...(step.Command === undefined
      ? [hangingIndentText(`  ${index + 1}. `, describeRemediationStep(step), width)]
      : [escapeToOneLine(`  ${index + 1}. ${step.Command}`), hangingIndentText('     ', step.Does, width)]),
  ]);
