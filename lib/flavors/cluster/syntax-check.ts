import { bootText } from '../../core/spec/boot-text.js';
import { CLUSTER_COMMANDS } from '../../core/spec/cluster-commands.js';

type Commands = Partial<Record<(typeof CLUSTER_COMMANDS)[number], string>>;

/**
 * Comments to append to `Members`, one for each other command, whose syntax `look.sh` checks. A released document takes no new
 * parameter, and its earlier versions ignore comments. A record separator stands for each line end.
 */
export const commandsToCheck = (commands: Commands): string =>
  CLUSTER_COMMANDS.flatMap((name) => {
    const text = name === 'Members' ? undefined : commands[name];
    return text === undefined
      ? []
      : `\n\n#holdfast-check ${name} ${bootText(text, 'bash').replaceAll('\n', '\x1e')}`;
  }).join('');
