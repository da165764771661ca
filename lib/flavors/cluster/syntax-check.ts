import { runnableScriptText } from '../../core/spec/boot-text.js';
import { CLUSTER_COMMAND_KEYS } from '../../core/spec/cluster-commands.js';

type Commands = Partial<Record<(typeof CLUSTER_COMMAND_KEYS)[number], string>>;

/**
 * Encodes the user's other commands as shell comments to append to `Members`, so that the health check `look.sh` can check their
 * syntax. They travel as comments because a released SSM document cannot gain a parameter. Each line end is replaced by a record
 * separator.
 */
export const syntaxCheckComments = (commands: Commands): string =>
  CLUSTER_COMMAND_KEYS.flatMap((name) => {
    const text = name === 'Members' ? undefined : commands[name];
    return text === undefined
      ? []
      : `\n\n#holdfast-check ${name} ${runnableScriptText(text, 'bash').replaceAll('\n', '\x1e')}`;
  }).join('');
