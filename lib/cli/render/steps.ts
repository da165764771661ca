import type { StepView } from '../../app/views/api-views.js';
import { escapeToOneLine } from './terminal-text.js';
import { utcTimeText } from './time.js';
import { hangingIndentText } from './wrap.js';

/** Describes a step as a phrase that can stand alone. */
export const stepText = ({ Kind, Does, Until }: StepView): string =>
  Kind === 'wait' ? `wait${Until === undefined ? '' : ` until ${utcTimeText(Until)} UTC`}: ${Does}` : Does;

/** Numbered steps, with "or:" between alternatives. A command has a line of its own and is never wrapped, so that it can be pasted. */
export const stepLines = (steps: readonly StepView[], width: number): readonly string[] =>
  steps.flatMap((step, index) => [
    ...(step.Alternative ? ['  or:'] : []),
    ...(step.Command === undefined
      ? [hangingIndentText(`  ${index + 1}. `, stepText(step), width)]
      : [escapeToOneLine(`  ${index + 1}. ${step.Command}`), hangingIndentText('     ', step.Does, width)]),
  ]);
