/** Recognizes the SSM agent's own failures. The files named here are in github.com/aws/amazon-ssm-agent, at commit 1c217c8. */

import { truncateText } from '../core/text/issue-path.js';
import type { NodeOutput } from '../ports/flavor.js';
import type { CommandStatusOnNode } from '../ports/node-shell.js';

/** The agent appends this line to the standard error of a script that failed (`runCommands` in `runscript.go`). */
export const AGENT_FAILURE_LINE = /\n?failed to run commands: [^\n]{0,500}$/;

/** Matches the errors that the agent's `runCommands` reports before the script has started. */
const BEFORE_SCRIPT = /^failed to (?:create (?:script file|orchestrationDir)|run commands: fork\/exec)/;

/**
 * The longest standard error that can be a message of the SSM agent. A longer one is taken to be the script's own, even without
 * `AGENT_FAILURE_LINE`, which truncation may have removed.
 */
const MAX_AGENT_ERROR_LENGTH = 1_000;
const MAX_AGENT_MESSAGE_LENGTH = 200;

/**
 * Returns the SSM agent's own failure, if the output shows one: exit code 1 without `AGENT_FAILURE_LINE`. The agent collects both
 * streams through files on the root disk, so on a full disk they are empty (`commandoutput.go`). If its worker dies, only the
 * step's `Output` has a message (`master.go`); pass that as `stdout`.
 */
export function detectSsmAgentFailure({
  exitCode,
  stdout,
  stderr,
}: NodeOutput): CommandStatusOnNode | undefined {
  if (exitCode !== 1 || stderr.length > MAX_AGENT_ERROR_LENGTH) return undefined;
  const isBeforeScript = BEFORE_SCRIPT.test(stderr) && !stderr.trim().includes('\n');
  if (!isBeforeScript && AGENT_FAILURE_LINE.test(stderr.trimEnd())) return undefined;
  const message = messageOf((stderr || stdout).trim());
  if (isBeforeScript)
    return {
      kind: 'failed',
      unstarted: 'agent',
      reason: `the SSM agent could not start the command: ${message}`,
    };
  const reason =
    message === ''
      ? 'the SSM agent failed without a message; its root disk may be full or read-only'
      : `the SSM agent failed: ${message}`;
  return { kind: 'failed', unstarted: 'agent', mayHaveRun: true, reason };
}

/**
 * Shortens the agent's message, which is one line in which a long path precedes the cause. Several lines come from a script and may
 * hold secrets, so they are dropped.
 */
const messageOf = (text: string): string =>
  text.includes('\n')
    ? ''
    : truncateText(
        text
          .split(' ')
          .map((word) => truncateText(word, 50))
          .join(' '),
        MAX_AGENT_MESSAGE_LENGTH,
      );
