import { execFile, execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { buildEntry } from '../../bin/build/build-entry.js';
import { ROOT } from '../architecture/source-files.js';
import { type BuiltCli, builtCli } from '../support/built-cli.js';
import { freePort } from '../support/free-port.js';
import { testFolder } from '../support/test-folder.js';
import { commandLines, shellBlocks, wordsOf } from './shell-commands.js';

const PAGE = readFileSync(join(ROOT, 'docs/tasks/write-an-instance-plugin.md'), 'utf8');
const COPY = /^cp .*$/m.exec(PAGE)?.[0] ?? 'false';
const [UP = [], ...COMMANDS] = shellBlocks(PAGE)
  .flatMap(({ text }) => commandLines(text))
  .filter((line) => line.startsWith('npx holdfast '))
  .map((line) => wordsOf(line).slice(2));

const folder = testFolder();
const machines = join(folder, 'machines');
const node = (...args: readonly string[]) => promisify(execFile)(process.execPath, args, { cwd: folder });
const eventually = <T>(check: () => T) => vi.waitFor(check, { timeout: 60_000, interval: 100 });
let cli: BuiltCli;

/** An empty folder, with the kit as the package has it. */
beforeAll(async () => {
  const installed = join(folder, 'node_modules/holdfast');
  mkdirSync(installed, { recursive: true });
  writeFileSync(join(installed, 'package.json'), readFileSync(join(ROOT, 'package.json')));
  symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'));
  await buildEntry('lib/plugin/index.ts', join(installed, 'dist/lib/plugin'));
  symlinkSync(join(ROOT, 'examples'), join(installed, 'examples'));
  execSync(COPY, { cwd: folder });
  cli = await builtCli();
});
afterAll(() => {
  cli?.remove();
  rmSync(machines, { recursive: true, force: true });
});

describe('the plugin of docs/tasks/write-an-instance-plugin.md', () => {
  it('passes the contract', async () => {
    // A failed run's report is in its error.
    const { stdout } = await node('--test', '--test-reporter=tap', 'processes.test.mjs').catch((it) => it);
    expect(stdout).toMatch(/^# pass 12$/m);
    expect(stdout).toMatch(/^# skipped 2$/m);
    expect(readdirSync(machines)).toEqual([]);
  });

  it("answers when it is bundled as CommonJS, as the CDK's NodejsFunction does", async () => {
    const options = { absWorkingDir: folder, entryPoints: ['processes.mjs'], outfile: 'bundle.cjs' };
    const { warnings } = await build({ ...options, bundle: true, platform: 'node', logLevel: 'silent' });
    const call = "require('./bundle.cjs').handler({ method: 'Instance.Capabilities' }).then(console.log)";
    expect(warnings).toEqual([]);
    expect((await node('-e', call)).stdout).toContain('Token: true');
  });

  it('launches, repairs, rolls and destroys its group in the local cloud', async () => {
    const cloud = spawn(process.execPath, [cli.launcher, ...UP, '--port', String(await freePort())], {
      cwd: folder,
    });
    let said = '';
    for (const stream of [cloud.stdout, cloud.stderr])
      stream.on('data', (chunk) => {
        said += chunk;
      });
    const greetings = (greeting: string, without: readonly string[] = []) =>
      eventually(() => {
        const ids = readdirSync(machines);
        expect(ids.filter((id) => without.includes(id))).toEqual([]);
        expect(ids.map((id) => readFileSync(join(machines, id, 'init.log'), 'utf8'))).toEqual([
          greeting,
          greeting,
        ]);
        return ids;
      });
    try {
      const url = await eventually(() => /console at (\S+)\n/.exec(said)?.[1] ?? expect.fail(said));
      const holdfast = (...words: readonly string[]) => node(cli.launcher, '--url', url, ...words);
      for (const words of COMMANDS) await holdfast(...words);
      const [removed = ''] = await greetings('hello\n');
      rmSync(join(machines, removed), { recursive: true });
      const old = await greetings('hello\n', [removed]);
      const document = join(folder, 'greeters.yaml');
      writeFileSync(document, readFileSync(document, 'utf8').replace('hello', 'hi'));
      await holdfast('group', 'commit', document);
      await greetings('hi\n', old);
      await holdfast('group', 'destroy', 'greeters', '--yes');
      await eventually(() => expect(readdirSync(machines)).toEqual([]));
    } finally {
      if (cloud.kill('SIGINT')) await once(cloud, 'exit');
    }
  });
});
