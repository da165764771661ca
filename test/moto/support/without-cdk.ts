import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Account } from './account.js';
import { ROOT } from './moto-server.js';

/**
 * Deploys a template by the commands under "Without the CDK" in docs/start/deploy.md, through the bucket `code-of-ours`.
 * @param parameters the template's parameters, as `NAME=VALUE`.
 * @returns the path of the file that they upload to CloudFormation.
 */
export async function deployAsDocumented(
  account: Account,
  template: string,
  stack: string,
  parameters: readonly string[] = [],
): Promise<string> {
  const page = readFileSync(join(ROOT, 'docs/start/deploy.md'), 'utf8');
  const [, block = ''] = /## Without the CDK\n[^`]*```sh\n([^`]*)```/.exec(page) ?? [];
  const ours: Readonly<Record<string, string>> = {
    'node_modules/holdfast/dist/holdfast.template.json': template,
    'YOUR-BUCKET': 'code-of-ours',
    Holdfast: stack,
  };
  const commands = block
    .replaceAll('\\\n', '')
    .trim()
    .split('\n')
    .map((line) => line.split(/ +/).slice(1));
  const deploy = commands.at(-1) ?? [];
  if (parameters.length > 0) deploy.push('--parameter-overrides', ...parameters);
  for (const words of commands) await account.aws(...words.map((word) => ours[word] ?? word));
  return join(account.checkout, deploy[deploy.indexOf('--template-file') + 1] ?? '');
}
