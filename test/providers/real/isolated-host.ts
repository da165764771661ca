import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { shellQuoted } from '../../../lib/core/text/plain-text.js';
import { startNamespaceHost } from '../../../lib/local/real/real-host.js';
import { type ProgramResult, runProgram } from '../../../lib/local/real/run-program.js';
import { builtCli } from '../../support/built-cli.js';
import { testFolder } from '../../support/test-folder.js';

export const eventually = <T>(check: () => T | Promise<T>, seconds = 120, intervalSeconds = 0.5) =>
  vi.waitFor(check, { timeout: seconds * 1000, interval: intervalSeconds * 1000 });

/**
 * A user's machine, in namespaces of its own: no route out, an empty `/run` without the sockets of this machine's daemons, and nothing
 * that outlives the test.
 */
export async function isolatedHost(
  plugin: string,
  environment: (folder: string) => Readonly<Record<string, string>>,
) {
  const folder = testFolder();
  const host = await startNamespaceHost(join(folder, 'host'), []);
  await host.run('mount', '-t', 'proc', 'proc', '/proc');
  const variables = environment(folder);
  const cli = await builtCli();
  const launcher = [process.execPath, cli.launcher].map(shellQuoted).join(' ');
  const prelude = [
    ...Object.entries(variables).map(([name, value]) => `export ${name}=${shellQuoted(value)}`),
    `cd ${shellQuoted(folder)}`,
    `holdfast() { ${launcher} "$@"; }`,
  ].join('\n');
  /** The line that the latest `holdfast up` has printed for other terminals. */
  let exportUrl = '';
  const argsFor = (script: string) => [...host.inside, 'bash', '-c', [prelude, exportUrl, script].join('\n')];
  const attempt = (script: string): Promise<ProgramResult> => runProgram('nsenter', argsFor(script));
  let cloud: ChildProcess | undefined;
  let said = '';
  /** Runs a script for bash, and returns its output. */
  const sh = async (script: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await attempt(script);
    if (exitCode !== 0) throw new Error(`${script}\nfailed with ${exitCode}:\n${stdout}${stderr}\n${said}`);
    return stdout.trim();
  };
  return {
    ...{ folder, variables, attempt, sh },
    /** Starts `holdfast up` with the plugin, and waits until it serves. */
    up: async () => {
      const from = said.length;
      cloud = spawn(
        'nsenter',
        argsFor(`echo $$ >cloud.pid; exec ${launcher} up --instance-plugin ${plugin}`),
      );
      for (const stream of [cloud.stdout, cloud.stderr])
        stream?.on('data', (chunk) => {
          said += chunk;
        });
      await eventually(() => expect(said.slice(from)).toContain('console at'), 300, 0.1);
      exportUrl = /export HOLDFAST_URL=.*/.exec(said.slice(from))?.[0] ?? expect.fail(said);
    },
    /** Sends a signal to `holdfast up`, and waits for its end. */
    signal: async (name: 'KILL' | 'INT') => {
      const ended = cloud && once(cloud, 'exit');
      await sh(`kill -${name} "$(cat cloud.pid)"`);
      await ended;
    },
    /** `group wait`, with the group's state and events in its failure. */
    converged: (group: string, minutes: number) =>
      sh(`holdfast group wait ${group} --timeout ${minutes}m ||
        { holdfast group describe ${group}; holdfast group events ${group}; exit 1; }`),
    stop: async () => {
      await host.stop();
      cli.remove();
    },
  };
}
