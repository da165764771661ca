import type { Command, CommandOrFamily } from '../command.js';
import { COMPLETION_SHELLS, completionScript, isCompletionShell } from '../completion/completion.js';
import { usageError } from '../failure.js';

/** Builds the `completion` command. The tree of commands is passed in, because this command is part of it. */
export const completionCommand = (entries: () => readonly CommandOrFamily[]): Command => ({
  name: 'completion',
  summary: `print a completion script for ${COMPLETION_SHELLS.join(', ')}`,
  words: [{ name: 'SHELL', help: COMPLETION_SHELLS.join(', '), choices: COMPLETION_SHELLS }],
  examples: ['source <(holdfast completion bash)', 'holdfast completion fish | source'],
  run: async (_, given) => {
    const shell = given.word(0);
    if (!isCompletionShell(shell))
      throw usageError(`no completion for "${shell}"; there is one for ${COMPLETION_SHELLS.join(', ')}`);
    const script = completionScript(shell, entries());
    return { isDocument: true, text: script, json: { shell, script } };
  },
});
