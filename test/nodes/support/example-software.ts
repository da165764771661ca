import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { ImageLayer } from '../../../lib/local/real/guest-image.js';
import type { Example } from './example-cluster.js';

const example = (name: string) => ({
  name,
  document: new URL(`../../../examples/${name}.yaml`, import.meta.url),
});

const JQ: ImageLayer = { name: 'jq', packages: ['jq'] };

/** Installs a package of conda-forge unless its program is there, and returns its folder. */
const installed = (name: string, version: string, program = name): string => {
  const prefix = `/var/cache/holdfast/${name}-${version}`;
  if (!existsSync(`${prefix}/bin/${program}`))
    execFileSync('micromamba', ['create', '-qy', '-p', prefix, '-c', 'conda-forge', `${name}=${version}`]);
  return prefix;
};

const fromCondaForge = (name: string, version: string): ImageLayer => ({
  name,
  files: { [`/usr/local/bin/${name}`]: `${installed(name, version)}/bin/${name}` },
});

/** Raises `$n`, and sets `$at` to the next of these addresses. */
const next = (addresses: readonly string[]) =>
  `n=$((n + 1)); set -- ${addresses.join(' ')}; shift $((n % $#)); at=$1`;

/** NATS's text protocol: `connect ADDRESS`, then `request SUBJECT BODY`, which sets `$reply`. */
const NATS_CLIENT = String.raw`
  connect() { inbox=r$RANDOM$RANDOM; exec 3<>"/dev/tcp/$1/4222" && printf 'CONNECT {"verbose":false}\r\nSUB %s 1\r\n' "$inbox" >&3; }
  request() {
    printf -v message 'PUB %s %s %d\r\n%s\r\n' "$1" "$inbox" "${'$'}{#2}" "$2"
    cat <<<"${'$'}{message%?}" >&3
    while read -rt 2 reply <&3; do case $reply in PING*) printf 'PONG\r\n' >&3 ;; MSG*) read -rt 2 reply <&3; return ;; esac; done
    return 1
  }
  export -f connect request`;

export const NATS: Example = {
  ...example('nats'),
  release: 'trixie',
  ports: [4222, 6222, 8222],
  ownKeys: `grep -ahoE 'numbers[0-9]{7}' /data/nats/jetstream/*/streams/numbers/msgs/*.blk | cut -c 8-`,
  layers: () => [JQ, { name: 'nats', packages: ['nats-server'] }],
  setUp: `${NATS_CLIENT}
    connect 127.0.0.1 && request '$JS.API.STREAM.CREATE.numbers' '{"name":"numbers","num_replicas":3}' && [[ $reply != *'"error"'* ]]`,
  write: (addresses) => `${NATS_CLIENT}; ${next(addresses)}
    timeout 3 bash -c 'connect $0 && request numbers $1 && [[ $reply == *seq* && $reply != *error* ]]' "$at" "$n" && echo "$n"`,
  keys: ([address]) => `${NATS_CLIENT}
    connect ${address} && request '$JS.API.STREAM.INFO.numbers' '' || exit
    all=$(for seq in $(seq "$(jq .state.last_seq <<<"$reply")"); do
      request '$JS.API.STREAM.MSG.GET.numbers' '{"seq":'"$seq}" && echo "$reply" || exit
    done) && jq -r '.message.data // empty | @base64d' <<<"$all"`,
};

export const NOMAD: Example = {
  ...example('nomad'),
  ports: [4646, 4647, 4648, '4648/udp'],
  layers: () => [JQ, fromCondaForge('nomad', '1.11.3')],
  setUp: 'true',
  write: (addresses) => `${next(addresses)}
    curl -sf -m 2 -o /dev/null -X PUT -d '{"Items":{"a":"b"}}' "$at:4646/v1/var/$n" && echo "$n"`,
  keys: ([address]) => `curl -sf -m 10 ${address}:4646/v1/vars | jq -r '.[].Path'`,
};

/** Runs Python with the collection `numbers`, as an application's user. */
const withNumbers = (addresses: readonly string[], code: string) => `python3 -uc "
import os, time, pymongo
numbers = pymongo.MongoClient('mongodb://app:example@${addresses.join()}/?w=majority&timeoutMS=5000').shop.numbers
${code}"`;

export const MONGODB: Example = {
  ...example('mongodb'),
  release: 'trixie',
  ports: [27017],
  layers: () => {
    const prefix = installed('mongodb', '8.0', 'mongod');
    const files = { '/opt/mongodb/bin/mongod': `${prefix}/bin/mongod`, '/opt/mongodb/lib': `${prefix}/lib` };
    return [JQ, { name: 'mongodb', packages: ['python3-pymongo'], files }];
  },
  setUp: `python3 -c 'from replica_set import *; primary().command("createUser", "app", pwd=input(), roles=["readWriteAnyDatabase"])' <<<example`,
  // One process keeps writing, because Python needs a second to load the driver.
  write: (addresses) =>
    withNumbers(
      addresses,
      "while not os.path.exists('/srv/stop'): print(numbers.insert_one({}).inserted_id); time.sleep(0.3)",
    ),
  keys: (addresses) => withNumbers(addresses, "for row in numbers.find(): print(row['_id'])"),
};

const AS_VAULT_CLIENT = 'curl -sfL -m 3 -H "X-Vault-Token: writer"';

export const VAULT: Example = {
  ...example('vault'),
  ports: [8200, 8201],
  layers: () => [JQ, fromCondaForge('vault', '2.0.1')],
  setUp: `/usr/local/bin/vault-api sys/mounts/numbers -d '{"type": "kv"}' &&
    /usr/local/bin/vault-api auth/token/create -d '{"id": "writer"}'`,
  write: (addresses) => `${next(addresses)}
    ${AS_VAULT_CLIENT} -d '{"a":"b"}' "$at:8200/v1/numbers/$n" && echo "$n"`,
  keys: ([address]) => `${AS_VAULT_CLIENT} -X LIST ${address}:8200/v1/numbers | jq -r '.data.keys[]'`,
};
