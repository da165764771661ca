import type { CommandArguments, CommandFlag } from '../command.js';

/** The flags `--pretend` and `--dry-run`. Every command that can plan without changing anything takes both. */
export const PRETEND_FLAGS: readonly CommandFlag[] = [
  { flags: '--pretend', help: 'show what would happen, and change nothing' },
  { flags: '--dry-run', help: 'the same as --pretend' },
];

export const hasPretendFlag = (given: CommandArguments): boolean =>
  given.flag('pretend') || given.flag('dryRun');
