import type { ComponentChildren } from 'preact';
import type { ColorTone } from '../format/bucket.js';
import type { IconName } from '../format/group-status.js';
import { Glyph } from './glyph.js';

interface StatusProps {
  readonly sign: IconName;
  readonly tone: ColorTone;
  readonly word: ComponentChildren;
}

/** A status word with its icon, both in the colour of `tone`. */
export const StatusLabel = ({ sign, tone, word }: StatusProps) => (
  <span class={`status ${tone}`}>
    <Glyph sign={sign} />
    {typeof word === 'string' ? word : <span>{word}</span>}
  </span>
);
