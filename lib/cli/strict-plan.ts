import { isJsonObject } from '../core/base/json.js';
import type { CommandArguments, CommandContext, CommandResult } from './command.js';
import { commandFailureJson, commandFailureText, toCommandFailure } from './failure.js';
import { type GroupFiles, readGroupFiles } from './group-files.js';
import { markdownRefusal } from './render/markdown-plan.js';

/** The error codes with which the control plane may refuse a plan only because `--strict` was given. */
const REFUSALS: ReadonlySet<string> = new Set(['InvalidInput', 'NotSigned']);

/**
 * Reads the files and plans their commit. If `--strict` refuses it, the plan is still printed, so that a pipeline can post it with
 * the error.
 */
export async function planEvenIfStrictRefuses(
  context: CommandContext,
  given: CommandArguments,
  plan: (files: GroupFiles, given: CommandArguments, refusal?: string) => Promise<CommandResult>,
): Promise<CommandResult> {
  let files: GroupFiles | undefined;
  try {
    files = await readGroupFiles(context, given);
    return await plan(files, given);
  } catch (error) {
    if (!given.flag('strict')) throw error;
    const failure = toCommandFailure(error);
    const why = commandFailureText(failure);
    const lenient: CommandArguments = { ...given, flag: (name) => name !== 'strict' && given.flag(name) };
    // Plans again without `--strict`. If that fails too, the original error is reported.
    const rest =
      files !== undefined && REFUSALS.has(failure.code)
        ? await plan(files, lenient, why).catch(() => undefined)
        : undefined;
    if (rest === undefined && !given.flag('markdown')) throw error;
    if (!context.json) context.io.stderr.write(`${why}\n`);
    return {
      text: [given.flag('markdown') && markdownRefusal(why), rest?.text].filter(Boolean).join('\n\n'),
      json: { ...(isJsonObject(rest?.json) && rest.json), ...Object(commandFailureJson(failure)) },
      exitCode: failure.exitCode,
    };
  }
}
