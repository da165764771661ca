import type { CommandFlag } from '../command.js';
import type { ExitCode } from '../exit-code.js';
import { LOCAL_CLOUD_URL } from '../target/target.js';
import { OUTPUT_FORMATS } from './output-format.js';

/** Options that every command takes. */
export const GLOBAL_FLAGS: readonly CommandFlag[] = [
  { flags: '--json', help: 'print one JSON document and nothing else on standard output' },
  { flags: '-o, --output <format>', help: `how to print the answer: ${OUTPUT_FORMATS.join(', ')}` },
  { flags: '-q, --quiet', help: 'print neither target nor progress; answers and errors only' },
  {
    flags: '--url <url>',
    help: `the URL of the local cloud (default: ${LOCAL_CLOUD_URL}); HOLDFAST_URL in the environment`,
  },
  {
    flags: '--stack <name>',
    help: 'the stack on AWS, or several separated by commas; HOLDFAST_STACK in the environment',
  },
  { flags: '--profile <name>', help: 'AWS profile, with --stack; one for all, or one for each' },
  { flags: '--region <region>', help: 'AWS region, with --stack; one for all, or one for each' },
];

/** The meaning of each exit code, for all commands. */
export const EXIT_CODES: Readonly<Record<ExitCode, string>> = {
  0: 'done',
  1: 'failed, or refused',
  2: 'wrong usage, or an invalid document',
  3: 'the update failed, or is paused',
  4: 'timed out',
  5: 'there are changes',
  6: 'something needs a person',
  130: 'interrupted',
};
