import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { COMPLETION_SHELLS, type CompletionShell } from '../../../lib/cli/completion/completion.js';
import { documentOf, run } from '../world.js';

const scriptFor = async (shell: CompletionShell): Promise<string> => (await run(`completion ${shell}`)).out;

const has = (shell: CompletionShell): boolean => {
  try {
    execFileSync(shell, ['-c', 'exit 0'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

/** The script followed by a question of the shell itself: what it offers after these words, the last being begun. */
const QUESTIONS: Readonly<Record<CompletionShell, (script: string, words: readonly string[]) => string>> = {
  bash: (script, words) =>
    [
      script,
      'compopt() { FILES=1; }',
      `COMP_WORDS=(holdfast ${words.map((word) => `'${word}'`).join(' ')})`,
      `COMP_CWORD=${words.length}`,
      '_holdfast',
      `printf '%s\\n' "\${COMPREPLY[@]}"`,
      '[[ -z "$FILES" ]] || echo a file',
    ].join('\n'),
  zsh: (script, words) =>
    [
      'compdef() { : }',
      // The last argument names the list; what follows the colon is for people.
      `_describe() { local each; for each in \${(P)argv[-1]}; do print -r -- \${each%%:*}; done }`,
      '_files() { print a file }',
      script,
      `words=(holdfast ${words.map((word) => `'${word}'`).join(' ')})`,
      `CURRENT=${words.length + 1}`,
      '_holdfast || true',
    ].join('\n'),
  fish: (script, words) => `${script}\ncomplete -C ${JSON.stringify(`holdfast ${words.join(' ')}`)}`,
};

/** What the command answers when a script asks it for names, with the target that it was asked for. */
const ANSWERS =
  'holdfast() { case "$*" in "group ls -o name") echo web; echo workers ;; "group ls --url http://127.0.0.1:4600 -o name") echo local ;; "instance describe --stack Prod -o name") echo i-0abc ;; esac; }';
const FISH_ANSWERS = `function holdfast
  switch "$argv"
    case 'group ls -o name'; echo web; echo workers
    case 'group ls --url http://127.0.0.1:4600 -o name'; echo local
    case 'instance describe --stack Prod -o name'; echo i-0abc
  end
end`;

const ARGUMENTS: Readonly<Record<CompletionShell, readonly string[]>> = {
  bash: ['--norc', '-c'],
  zsh: ['-f', '-c'],
  fish: ['--no-config', '-c', 'cat | source'],
};

const offered = async (shell: CompletionShell, ...words: string[]): Promise<readonly string[]> => {
  const known = shell === 'fish' ? FISH_ANSWERS : ANSWERS;
  const question = QUESTIONS[shell](`${known}\n${await scriptFor(shell)}`, words);
  // The script for fish is longer than one argument may be (128 KB on Linux), so it is piped in, as users load it.
  const out =
    shell === 'fish'
      ? execFileSync(shell, ARGUMENTS[shell], { encoding: 'utf8', input: question })
      : execFileSync(shell, [...ARGUMENTS[shell], question], { encoding: 'utf8' });
  const begun = words.at(-1) ?? '';
  const lines = out.split('\n').map((line) => line.split('\t')[0] ?? '');
  return lines.filter((line) => line === 'a file' || (line !== '' && line.startsWith(begun))).sort();
};

describe.each(COMPLETION_SHELLS)('the completion script for %s', (shell) => {
  it('names commands, aliases and options', async () => {
    const script = await scriptFor(shell);
    for (const word of [
      'describe-update',
      'diff',
      'destroy-instance',
      'freeze',
      'override-breaker',
      'quiet',
    ]) {
      expect(script).toContain(word);
    }
  });

  it('is one document with --json', async () => {
    expect(documentOf(await run(`completion ${shell} --json`))).toMatchObject({ shell });
  });
});

describe.each(COMPLETION_SHELLS.filter(has))('%s, with the script', (shell) => {
  it('completes commands, then subcommands, then options', async () => {
    expect(await offered(shell, 'gr')).toEqual(['group']);
    expect(await offered(shell, 'group', 'des')).toEqual([
      'describe',
      'describe-update',
      'destroy',
      'destroy-instance',
    ]);
    expect(await offered(shell, 'group', 'commit', '--p')).toEqual(['--pretend', '--profile']);
    expect(await offered(shell, 'group', 'apply', 'web.json', '--dry')).toEqual(['--dry-run']);
    expect(await offered(shell, 'freeze', '--re')).toEqual(['--reason', '--region']);
  });

  it('completes the allowed values of an argument', async () => {
    expect(await offered(shell, 'completion', '')).toEqual(['bash', 'fish', 'zsh']);
    expect(await offered(shell, 'completion', 'bash', '')).toEqual([]);
    expect(await offered(shell, 'cloud', 'alarm', 'web-errors', 'AL')).toEqual(['ALARM']);
  });

  it('offers the groups and instances of the target', async () => {
    expect(await offered(shell, 'group', 'wait', 'w')).toEqual(['web', 'workers']);
    expect(await offered(shell, 'group', 'wait', 'web', 'wo')).toEqual(['workers']);
    expect(await offered(shell, '--stack', 'Prod', 'group', 'destroy-instance', 'web', 'i-')).toEqual([
      'i-0abc',
    ]);
    const url = shell === 'bash' ? ['http', ':', '//127.0.0.1', ':', '4600'] : ['http://127.0.0.1:4600'];
    expect(await offered(shell, '--url', ...url, 'group', 'history', 'l')).toEqual(['local']);
  });

  it('is not misled by options and their values', async () => {
    expect(await offered(shell, '--stack', 'group', 'group', 'hist')).toEqual(['history']);
    expect(await offered(shell, '--json', 'group', 'hist')).toEqual(['history']);
    expect(await offered(shell, '--stack', 'gr')).toEqual([]);
  });
});

describe.each(COMPLETION_SHELLS.filter((shell) => shell !== 'fish' && has(shell)))(
  '%s, with the script',
  (shell) => {
    it('completes file names only where a file is expected', async () => {
      expect(await offered(shell, 'group', 'commit', '')).toEqual(['a file']);
      expect(await offered(shell, 'up', '--directory', '')).toEqual(['a file']);
      expect(await offered(shell, 'group', 'inspect', '')).toEqual(['web', 'workers']);
    });
  },
);

for (const shell of COMPLETION_SHELLS.filter((it) => !has(it)))
  console.warn(`SKIPPED: completion in "${shell}", which is not installed`);

describe.skipIf(!has('bash'))('bash, which breaks words at colons', () => {
  it('treats an address as one value', async () => {
    const address = ['http', ':', '//127.0.0.1', ':', '4600'];
    expect(await offered('bash', '--url', ...address, 'group', 'hist')).toEqual(['history']);
    expect(await offered('bash', '--url', '=', ...address, 'group', 'hist')).toEqual(['history']);
  });
});

describe.skipIf(!has('fish'))('fish', () => {
  it('completes file names only where a file is expected', async () => {
    expect(await offered('fish', 'group', 'commit', 'package.j')).toEqual(['package.json']);
    expect(await offered('fish', 'group', 'inspect', 'package.j')).toEqual([]);
  });
});
