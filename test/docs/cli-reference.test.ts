import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { isCommandFamily } from '../../lib/cli/command.js';
import { CLI_COMMANDS } from '../../lib/cli/commands/index.js';
import { buildProgram, readCommandLine } from '../../lib/cli/program.js';
import { cliReferencePage } from '../../lib/cli/reference-page.js';

const page = readFileSync(new URL('../../docs/reference/cli.md', import.meta.url), 'utf8');

describe('docs/reference/cli.md', () => {
  it('matches the commands; run `npm run docs` to write it', () => {
    expect(cliReferencePage(CLI_COMMANDS)).toBe(page);
  });

  it('lists every command, argument and option, and --help explains each', () => {
    const program = buildProgram(CLI_COMMANDS, '0', () => undefined);
    const leaves = program.commands.flatMap((child) =>
      child.commands.length > 0 ? child.commands : [child],
    );
    expect(leaves.length).toBe(
      CLI_COMMANDS.flatMap((entry) => (isCommandFamily(entry) ? entry.commands : [entry])).length,
    );
    for (const command of leaves) {
      const path =
        command.parent === program ? command.name() : `${command.parent?.name()} ${command.name()}`;
      const line = page.split('\n').find((it) => new RegExp(`^\\| \`${path}[ \`]`).test(it));
      const row = (line ?? expect.fail(`${path} is missing`)).replaceAll('\\|', '|');
      const help = JSON.stringify(
        readCommandLine([...path.split(' '), '--help'], CLI_COMMANDS, { version: '0', width: 1_000 }),
      );
      for (const term of [...command.options, ...command.registeredArguments]) {
        expect(row).toContain('long' in term ? term.long : term.name());
        expect(term.description).not.toBe('');
        expect(help).toContain(JSON.stringify(term.description).slice(1, -1));
      }
    }
    for (const { long } of program.options) {
      if (long !== '--version') expect(page).toContain(`${long}`);
    }
  });
});
