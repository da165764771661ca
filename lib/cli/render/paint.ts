import { inspect } from 'node:util';
import type { OutputStream, ProcessIo } from '../io.js';
import { colourCode } from './terminal-text.js';

export type TextStyle = 'good' | 'bad' | 'doubtful' | 'faint' | 'heading';
export type Colorizer = (style: TextStyle | undefined, text: string) => string;

const FORMATS = {
  good: 'green',
  bad: 'red',
  doubtful: 'yellow',
  faint: 'dim',
  heading: 'bold',
} as const;

/**
 * Colours on a terminal, unless `NO_COLOR` says otherwise (https://no-color.org). `FORCE_COLOR` decides over both, as it
 * does for Node: colours even in a pipe, or with 0 none at all.
 */
export function colorizerFor(output: OutputStream, env: ProcessIo['env']): Colorizer {
  const coloured = env.FORCE_COLOR
    ? !['0', 'false'].includes(env.FORCE_COLOR)
    : output.isTTY && !env.NO_COLOR && env.TERM !== 'dumb';
  return (style, text) => {
    const [on = 0, off = 0] = (style && inspect.colors[FORMATS[style]]) ?? [];
    return coloured && style !== undefined ? `${colourCode(on)}${text}${colourCode(off)}` : text;
  };
}
