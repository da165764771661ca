import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import type { ApiMethod } from '../../../lib/app/api-types.js';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { run } from '../../cli/world.js';
import { awsCli } from '../../docs/aws-cli.js';
import { pasteInShell } from '../../docs/paste-in-shell.js';
import { testFolder } from '../../support/test-folder.js';
import { ApiError } from '../../support/world.js';
import { nodeProfile } from './node-profile.js';
import { type RealWorld, STACK } from './real-world.js';

/** The real command line against the control plane of real nodes. */
export const holdfastOn = (
  world: RealWorld,
  words: readonly string[],
  given: Parameters<typeof run>[1] = {},
) =>
  run(words, {
    ...given,
    parseGroups: parseGroupFile,
    onSleep: async (ms) => void (await pass(world, ms)),
    connect: async () => ({
      name: 'real nodes',
      send: ({ id, method, params }) => {
        // Each run of the command line counts its request IDs from 1.
        const { RequestId: _, ...rest } = Object(params);
        return world.api(method as ApiMethod, rest).then(
          (result) => ({ jsonrpc: '2.0', id, result }),
          (error) => {
            if (!(error instanceof ApiError)) throw error;
            return {
              jsonrpc: '2.0',
              id,
              error: { code: error.code, message: error.message, data: error.data },
            };
          },
        );
      },
    }),
  });

const pass = (world: RealWorld, ms: number) => {
  const end = world.now() + ms;
  return world.until('a pause', () => world.now() >= end, 60);
};

/** A reader's shell with one example of `examples/tasks`. The example gets the test's node role, and the page's stack the test's name. */
export const pageOnNodes = (
  world: RealWorld,
  example: string,
  group: string,
  edit = (text: string) => text,
) => {
  const [folder, call] = [testFolder(), testFolder()];
  const text = readFileSync(new URL(`../../../${example}`, import.meta.url), 'utf8');
  mkdirSync(join(folder, 'examples/tasks'), { recursive: true });
  const { Name } = nodeProfile(group, 'member').IamInstanceProfile;
  writeFileSync(
    join(folder, 'examples/tasks', basename(example)),
    edit(text.replace(`${group}-member`, Name)),
  );

  const holdfast = async (words: readonly string[]) => {
    const files = words.filter((word) => word.endsWith('.yaml'));
    const ran = await holdfastOn(world, words, {
      files: Object.fromEntries(files.map((file) => [file, readFileSync(join(folder, file), 'utf8')])),
      ...(words.includes('-') && { stdin: readFileSync(join(call, 'in'), 'utf8') }),
    });
    expect(ran.exitCode, `${words.join(' ')}\n${ran.out}\n${ran.err}`).toBe(0);
    return ran;
  };
  const programs = {
    holdfast,
    aws: awsCli(world.cloud, folder, (ms) => pass(world, ms)),
    sleep: (seconds: number) => pass(world, seconds * 1000),
  };
  // The pages tell their reader to set `KEY` to the stack's output `SecretsKey`.
  const ownValues = `KEY=${world.plane.secretsKey}\n`;
  return async (script: string): Promise<void> =>
    expect(
      await pasteInShell(ownValues + script.replaceAll('/Shop/', `/${STACK}/`), { folder, call }, programs),
    ).toBe('');
};
