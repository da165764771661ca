import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { readSession, sessionScript } from '../../bin/commands/session-command.js';
import type { ShellSessionTask } from '../../lib/cli/command.js';
import { ROOT } from '../architecture/source-files.js';
import { testFolder } from '../support/test-folder.js';

const folder = testFolder();

/**
 * The AWS CLI with its plugin and an agent: `sh -c` in a terminal, between two banners on standard output, and always exit code 0
 * (amazon-ssm-agent, `shell_unix.go`; session-manager-plugin, `shellsession_unix.go`).
 */
const AWS = `#!${process.execPath}
const args = process.argv.slice(2);
require('node:fs').writeFileSync('args.json', JSON.stringify(args));
const [script] = JSON.parse(args.at(-1)).command ?? [];
if (script === undefined) process.exit(0);
if (script.includes('{{')) throw new Error('Systems Manager would replace a reference');
console.log('\\nStarting session with SessionId: ada-0abc');
const options = { stdio: ['pipe', 'inherit', 'inherit'], env: { ...process.env, SHELL: '/bin/sh' } };
require('node:child_process').spawn('script', ['-qc', script, '/dev/null'], options).on('exit', () => {
  console.log('\\n\\nExiting session with sessionId: ada-0abc.\\n');
  process.exit(0);
});
process.stdin.resume().on('end', () => { console.log('Cannot perform start session: EOF'); process.exit(0); });
`;
writeFileSync(join(folder, 'aws'), AWS, { mode: 0o755 });

const SESSION = `import { openSession } from ${JSON.stringify(join(ROOT, 'bin/commands/session.ts'))};
process.exitCode = await openSession('i-1', { region: 'eu-west-1' }, JSON.parse(process.argv[1]), new AbortController().signal);`;

const session = (task: ShellSessionTask) =>
  new Promise<{ exitCode: unknown; stdout: Buffer; stderr: string }>((resolve) => {
    const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
    const args = [
      '--import',
      import.meta.resolve('tsx'),
      '--input-type=module',
      '-e',
      SESSION,
      JSON.stringify(task),
    ];
    execFile(process.execPath, args, { cwd: folder, env, encoding: 'buffer' }, (error, stdout, stderr) =>
      resolve({ exitCode: error?.code ?? 0, stdout, stderr: String(stderr) }),
    );
  });

const run = (...command: readonly string[]) => session({ kind: 'command', command });
const awsArguments = () => JSON.parse(readFileSync(join(folder, 'args.json'), 'utf8'));
const START = ['ssm', 'start-session', '--target', 'i-1', '--region', 'eu-west-1', '--document-name'];

describe('a session on AWS', () => {
  it('passes arguments as they were typed', async () => {
    const words = ['a b', '', "it's", '"$HOME" `id` \\', '*', ';', 'two\nlines', '{{{ssm:/x}}', 'é'];
    const { stdout, ...rest } = await run('printf', '[%s]', ...words);
    expect([String(stdout), rest]).toEqual([
      words.map((it) => `[${it}]`).join(''),
      { exitCode: 0, stderr: '' },
    ]);
    expect(awsArguments().slice(0, -1)).toEqual([...START, 'AWS-StartInteractiveCommand', '--parameters']);
  });

  it("returns a file byte for byte beside standard error, and the command's exit code", async () => {
    const bytes = randomBytes(300_000);
    writeFileSync(join(folder, 'file'), bytes);
    const { stdout, ...rest } = await run(
      'sh',
      '-c',
      'seq 500 >&2 & cat file; wait; printf last >&2; exit 7',
    );
    expect(stdout.equals(bytes)).toBe(true);
    const numbers = Array.from({ length: 500 }, (_, index) => `${index + 1}\n`).join('');
    expect(rest).toEqual({ exitCode: 7, stderr: `${numbers}last` });
  });

  it('fails if it ends before the command', async () => {
    const { exitCode, stderr } = await run('sh', '-c', 'echo some; kill -KILL 0');
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining("without the command's exit code")]);
  });

  it('forwards a port', async () => {
    expect(await session({ kind: 'port', port: 5432, localPort: 15432 })).toMatchObject({ exitCode: 0 });
    const parameters = '{"portNumber":["5432"],"localPortNumber":["15432"]}';
    expect(awsArguments()).toEqual([...START, 'AWS-StartPortForwardingSession', '--parameters', parameters]);
  });
});

it.each(['sh', 'bash'])('sends output in %s while the command still runs', async (shell) => {
  const go = join(folder, `go-${shell}`);
  const command = ['sh', '-c', 'printf early; until [ -e "$0" ]; do sleep 0.1; done', go];
  const { stdout: session } = execFile(shell, ['-c', sessionScript(command, 'mark')]);
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const reading = readSession(session ?? expect.fail(), 'mark', { stdout, stderr });
  try {
    await vi.waitFor(() => expect(String(stdout.read())).toBe('early'), 30_000);
  } finally {
    writeFileSync(go, '');
  }
  expect(await reading).toBe(0);
});
