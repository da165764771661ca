import { expect } from 'vitest';
import type { Account } from './account.js';
import type { MotoServer } from './moto-server.js';

/** Node's arguments for `npm run try:aws` with these options, without its idle minutes. */
export const trialArguments = (...options: readonly string[]): readonly string[] => [
  ...['--import', 'tsx', 'test/account/main.ts', '--idle-minutes=0'],
  ...options,
];

export async function stackNames({ aws }: Account): Promise<readonly string[]> {
  const names = ['--query', 'Stacks[].StackName', '--output', 'text'];
  return (await aws('cloudformation', 'describe-stacks', ...names)).split(/\s+/).filter(Boolean);
}

/** Expects that the account has only the CDK's bootstrap, and no instance or snapshot of a trial. */
export async function expectNothingLeft(server: MotoServer, account: Account): Promise<void> {
  expect(await stackNames(account)).toEqual(['CDKToolkit']);
  expect(await server.left()).toEqual({});
  expect(await account.instances()).toEqual([]);
  const tagged = ['--filters', 'Name=tag-key,Values=holdfast.stack', '--query', 'Snapshots[].SnapshotId'];
  const snapshots = await account.aws('ec2', 'describe-snapshots', ...tagged, '--output', 'json');
  expect(JSON.parse(snapshots)).toEqual([]);
}
