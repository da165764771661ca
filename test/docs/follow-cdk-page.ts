import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { messagesOf } from '../support/cdk-assembly.js';
import { runCdkApp } from '../support/run-cdk-app.js';
import type { Reader } from './reader.js';
import { isRunAsTask } from './shell-commands.js';

const SYNTH = 'npx cdk synth --quiet\n';

/** The text that a diff removes or keeps, or that it adds or keeps. */
const sideOf = (diff: string, sign: '-' | '+') =>
  diff
    .split(/(?<=\n)/)
    .filter((line) => line.startsWith(sign) || line.startsWith(' '))
    .map((line) => line.slice(1))
    .join('');

/** Saves each `js` block as the app, applies each `diff` block to it, and runs each `sh` block. */
export async function follow(reader: Reader, page: string, section: string): Promise<void> {
  const app = join(reader.folder, 'app.mjs');
  for (const [, language, text = ''] of section.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)) {
    if (language === 'js') writeFileSync(app, text);
    if (language === 'diff') {
      const parts = readFileSync(app, 'utf8').split(sideOf(text, '-'));
      expect(parts, text).toHaveLength(2);
      writeFileSync(app, parts.join(sideOf(text, '+')));
    }
    if (language !== 'sh' || !isRunAsTask(`docs/tasks/${page}`, text)) continue;
    for (const [index, commands] of text.split(SYNTH).entries()) {
      if (index > 0)
        expect(messagesOf(runCdkApp(app, join(reader.folder, 'cdk.out')), 'warning')).toEqual([]);
      expect(await reader.paste(commands)).toBe('');
    }
  }
}
