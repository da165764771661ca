import { readFile } from 'node:fs/promises';
import { ownPackage } from '../../bin/commands/own-package.js';
import { runCli } from '../../lib/cli/run-cli.js';
import { controlPlaneClientOverRpc } from '../../lib/cli/target/rpc-target.js';
import type { ControlPlaneClient } from '../../lib/cli/target/target.js';
import { realCliDependencies } from '../../lib/cli/world.js';

/** The deployed control plane, as its users reach it. */
export interface Plane {
  /** A command of the CLI. @throws what it says when it fails. */
  holdfast(...words: readonly string[]): Promise<void>;
  readonly call: ControlPlaneClient['call'];
}

export async function planeOf(stack: string, signal: AbortSignal): Promise<Plane> {
  const world = realCliDependencies(ownPackage());
  const transport = await world.connect({ kind: 'stack', stack });
  const { call } = controlPlaneClientOverRpc(transport, { ...world, signal });
  return {
    call,
    holdfast: async (...words) => {
      const said: string[] = [];
      const output = { write: (text: string) => void said.push(text), isTTY: false };
      const nobody = async () => '';
      const code = await runCli(
        ['--stack', stack, '--quiet', ...words],
        {
          stdout: output,
          stderr: output,
          env: process.env,
          directory: process.cwd(),
          interactive: false,
          ask: nobody,
          readFile: (path) => readFile(path, 'utf8'),
          createFile: async () => undefined,
          writeFile: async () => undefined,
          readStdin: nobody,
          edit: nobody,
          signal,
          spinner: () => ({ update: () => undefined, stop: () => undefined }),
        },
        world,
      );
      if (code !== 0) throw new Error(`holdfast ${words.join(' ')}: ${said.join('').trim()}`);
    },
  };
}
