import { runnableScriptText } from '../../core/spec/boot-text.js';
import { CLUSTER_COMMAND_KEYS } from '../../core/spec/cluster-commands.js';

type Commands = Partial<Record<(typeof CLUSTER_COMMAND_KEYS)[number], string>>;

/**
 * Returns comments to append to `Members`, one for each other command, whose syntax `look.sh` checks. They are comments because a
 * released document takes no new parameter. A record separator stands for each line end.
 */
export const syntaxCheckComments = (commands: Commands): string =>
  CLUSTER_COMMAND_KEYS.flatMap((name) => {
    const text = name === 'Members' ? undefined : commands[name];
    return text === undefined
      ? []
      : `\n\n#holdfast-check ${name} ${runnableScriptText(text, 'bash').replaceAll('\n', '\x1e')}`;
  }).join('');
