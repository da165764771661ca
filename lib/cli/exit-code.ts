/**
 * The CLI's exit codes: 0 done, 1 failed, 2 wrong usage or invalid config, 3 update failed, 4 timed out, 5 there are changes, 6
 * needs a person, 130 interrupted.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 130;
