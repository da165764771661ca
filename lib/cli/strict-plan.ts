import { isJsonObject } from '../core/base/json.js';
import type { CommandResult, Context, Given } from './command.js';
import { asFailure, failureDocument, failureText } from './failure.js';
import { type GroupFiles, readGroupFiles } from './group-files.js';
import { markdownRefusal } from './render/markdown-plan.js';

/** The refusals that only `--strict` may have caused. */
const REFUSALS: ReadonlySet<string> = new Set(['InvalidInput', 'NotSigned']);

/**
 * Reads the files and plans their commit. If `--strict` refuses it, the plan is still printed, so that a pipeline can post it with
 * the error.
 */
export async function strictPlan(
  context: Context,
  given: Given,
  plan: (files: GroupFiles, given: Given, refusal?: string) => Promise<CommandResult>,
): Promise<CommandResult> {
  let files: GroupFiles | undefined;
  try {
    files = await readGroupFiles(context, given);
    return await plan(files, given);
  } catch (error) {
    if (!given.flag('strict')) throw error;
    const failure = asFailure(error);
    const why = failureText(failure);
    const lenient: Given = { ...given, flag: (name) => name !== 'strict' && given.flag(name) };
    // The first error is the one to report.
    const rest =
      files !== undefined && REFUSALS.has(failure.code)
        ? await plan(files, lenient, why).catch(() => undefined)
        : undefined;
    if (rest === undefined && !given.flag('markdown')) throw error;
    if (!context.json) context.io.stderr.write(`${why}\n`);
    return {
      text: [given.flag('markdown') && markdownRefusal(why), rest?.text].filter(Boolean).join('\n\n'),
      json: { ...(isJsonObject(rest?.json) && rest.json), ...Object(failureDocument(failure)) },
      exitCode: failure.exitCode,
    };
  }
}
