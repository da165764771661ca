import type { Command } from '../command.js';
import { documentPaths, RECURSIVE_FLAG } from '../document-paths.js';
import { createTotalTextSizeGuard, readGroupFile } from '../documents.js';
import { CommandFailure, usageError } from '../failure.js';
import { callAwsAndTranslateErrors } from '../target/on-aws.js';

export const cloudImportCommand: Command = {
  name: 'import',
  summary:
    'copy the resources that documents refer to from an AWS account to the local cloud; the account is only read',
  words: [{ name: 'FILE', help: 'config documents or folders', several: true }],
  flags: [RECURSIVE_FLAG],
  examples: ['holdfast cloud import web.json --profile work --region eu-west-1'],
  exits: { 1: 'some resources were not found in the account; the rest were copied' },
  readsAccount: true,
  run: async (context, given) => {
    const { io, world } = context;
    if (context.choice.kind === 'stack') {
      throw usageError('the copy goes to the local cloud; leave out --stack and HOLDFAST_STACK');
    }
    const specs = [];
    const spend = createTotalTextSizeGuard();
    for (const file of (await documentPaths(context, given)).paths)
      specs.push(...(await readGroupFile(context, file, spend)).specs);
    const [profile, region] = [given.text('profile'), given.text('region')];
    const { readAccount } = world;
    if (readAccount === undefined) throw new CommandFailure('Missing', 'this build has no local cloud');
    const from = { ...(profile && { profile }), ...(region && { region }) };
    const documents = specs.map(({ Properties }) => Properties);
    const reading = await callAwsAndTranslateErrors(() => readAccount(from, documents), io.signal);
    const target = await context.targetToChange();
    for (const fact of reading.found) await target.cloud('Cloud.Add', fact);
    const copied = reading.found.map(({ Kind, ID }) => ({ kind: Kind, id: ID }));
    for (const missing of reading.missing) {
      if (!context.json)
        io.stderr.write(`${missing} is not in that account and region: EC2 would refuse it\n`);
    }
    return {
      text:
        copied.length === 0
          ? 'Copied nothing: the account has nothing that is named'
          : ['Copied from the account:', ...copied.map(({ kind, id }) => `  ${kind}: ${id}`)].join('\n'),
      json: { copied, missing: reading.missing },
      exitCode: reading.missing.length > 0 ? 1 : 0,
    };
  },
};
