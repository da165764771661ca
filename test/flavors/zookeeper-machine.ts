import { spawnSync } from 'node:child_process';
import { shellFile } from '../../lib/flavors/shell-file.js';

export const file = (name: string) => shellFile(import.meta.url, `../../lib/flavors/${name}`);
export const FUNCTIONS = [
  'node/node.sh',
  'node/secret.sh',
  'node/lookup.sh',
  'node/certificates.sh',
  'zookeeper/member.sh',
  'zookeeper/remove.sh',
].map(file);

export interface Ensemble {
  /** Server ids and how they serve; their addresses are `10.0.0.<id>`. None for one that is silent. */
  readonly servers: Readonly<Record<string, 'leader' | 'follower' | 'none'>>;
  /** Who serves without being in the configuration. */
  readonly strangers?: readonly string[];
  /** Whose server the script runs beside. */
  readonly here: string;
}

/** Servers that answer as told, and a configuration that can be changed; in the place of the network. */
export const worldOf = ({ servers, strangers = [], here }: Ensemble): string => {
  const lines = Object.keys(servers).map(
    (id) => `server.${id}=10.0.0.${id}:2888:3888:participant;0.0.0.0:2181`,
  );
  const modes = [...Object.entries(servers), ...strangers.map((id) => [id, 'follower'] as const)];
  return `
    Config='${lines.join('\n')}'
    declare -A Modes=(${modes.map(([id, mode]) => `[10.0.0.${id}]=${mode}`).join(' ')})
    is_member() { true; }
    sleep() { :; }
    put_parameter() { echo "put $*"; }
    ask() {
      local address=$1 mode
      [ "$address" != 127.0.0.1 ] || address=10.0.0.${here}
      mode=\${Modes[$address]:-none}
      [ "$mode" != none ] || return 1
      if [ "$2" = srvr ]; then echo "Mode: $mode"; else printf '%s\\nversion=1' "$Config"; fi
    }
    reconfigure() { echo "reconfig $2 by $1"; Config=$(grep -v "^server\\.\${2#-remove }=" <<<"$Config"); }
    trap 'echo "left: $(sed "s/^server.\\([0-9]*\\)=.*/\\1/" <<<"$Config" | tr "\\n" " ")"' EXIT`;
};

export const run = (...parts: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync('bash', ['-s'], { input: parts.join('\n'), encoding: 'utf8' });
  return { status, said: stdout.trimEnd().split('\n'), why: stderr.trim().split('\n').at(-1) };
};
