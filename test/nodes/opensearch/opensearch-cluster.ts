import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect } from 'vitest';
import { parse } from 'yaml';
import { groupId } from '../../../lib/core/base/ids.js';
import { allFindings } from '../../../lib/core/problem/lasting-problems.js';
import { launchClient } from '../support/clients.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { bareImage } from '../support/test-image.js';

export const ID = 'opensearch';
const PREFIX = '/var/cache/holdfast/opensearch-3.5';
const EXAMPLES = new URL('../../../examples/', import.meta.url);
/** The example's addresses. */
const HOSTS = '10.0.1.80 10.0.2.80 10.0.3.80 10.0.1.81 10.0.2.81';

/** The same files as `examples/opensearch-local/build-root.sh` installs. */
const image = () => {
  const home = `${PREFIX}/libexec/opensearch`;
  if (!existsSync(home))
    execFileSync('micromamba', ['create', '-qy', '-p', PREFIX, '-c', 'conda-forge', 'opensearch=3.5']);
  const parts = ['lib', 'agent', 'config', 'modules/transport-netty4'];
  return bareImage(
    { name: 'jq', packages: ['jq'] },
    {
      name: 'opensearch',
      files: {
        '/opt/jvm': `${PREFIX}/lib/jvm`,
        ...Object.fromEntries(parts.map((part) => [`/opt/opensearch/${part}`, `${home}/${part}`])),
        '/opt/opensearch/bin/opensearch': fileURLToPath(new URL('opensearch-local/start.sh', EXAMPLES)),
      },
      script: 'mkdir /opt/opensearch/plugins; chmod 755 /opt/opensearch/bin/opensearch',
    },
  );
};

/** `os METHOD PATH [BODY]` tries the next member if one cannot be reached. An error of OpenSearch is a failure. */
const CLIENT = `hosts=(${HOSTS}); at=0
  os() {
    for _ in "\${hosts[@]}"; do
      curl -sf --connect-timeout 2 -m 40 -H content-type:application/json -X "$1" "\${hosts[at]}:9200/$2" \${3:+-d "$3"}
      case $? in 0) return 0 ;; 22) return 1 ;; esac
      at=$(((at + 1) % \${#hosts[@]}))
    done
    return 1
  }`;

interface ShardCopy {
  readonly shard: string;
  readonly state: string;
  readonly node: string | null;
}

/** Commits `examples/opensearch.yaml` for a suite, and creates an index. `adapt` may change the group's properties first. */
export function opensearchCluster(adapt: (properties: ReturnType<typeof parse>) => void = () => {}) {
  const { Properties } = parse(readFileSync(new URL(`${ID}.yaml`, EXAMPLES), 'utf8')).groups[ID];
  Properties.Instance.Properties.Volumes.data.Ebs.VolumeSize = 2;
  // Without the pause, each member is stopped as early as its Stop allows.
  delete Properties.Updating.Duration;
  adapt(Properties);
  let world: RealWorld;
  let client = '';
  let writers = 0;

  const on = async (machine: string, script: string) => {
    const { exitCode, stdout, stderr } = await world.exec(machine, script, 120_000);
    if (exitCode !== 0) throw new Error(`${script.slice(-300)}: ${exitCode} ${stdout} ${stderr}`);
    return stdout.trim();
  };
  const outside = (script: string) => on(client, `${CLIENT}\n${script}`);
  const os = async (method: string, path: string, body?: unknown) =>
    JSON.parse(await outside(`os ${method} '${path}' '${body === undefined ? '' : JSON.stringify(body)}'`));
  /** Waits without asking OpenSearch each second. */
  const untilHealth = (what: string, query: string) =>
    world.until(what, () => os('GET', `_cluster/health?${query}`).then(Boolean, () => false), 200);
  const commit = () => world.commit({ ID, Properties }, { Confirm: true });
  const settled = async () => {
    await world.settle(ID, 400);
    const nodes = `wait_for_nodes=${Properties.Allocation.LogicalIDs.length}`;
    await untilHealth('green', `wait_for_status=green&wait_for_no_relocating_shards=true&${nodes}`);
  };
  const copies = (): Promise<readonly ShardCopy[]> => os('GET', '_cat/shards/acks?format=json');
  const lines = async (file: string) => (await outside(`cat ${file}`)).split('\n').filter(Boolean);

  beforeAll(async () => {
    // The forwarders of `start.sh` listen on 9301 in place of 9300.
    world = await startRealWorld({ sweepMs: 30_000, image: image(), ports: [9200, 9301] });
    client = await launchClient(world, ID);
    await commit();
    await settled();
    const mappings = { properties: { ballast: { type: 'binary' } } };
    await os('PUT', 'acks', { settings: { number_of_shards: 4, number_of_replicas: 1 }, mappings });
    // The ballast gives a throttled copy something to do.
    await outside(`for n in {1..40}; do
      os PUT acks/_doc/ballast$n "{\\"ballast\\": \\"$(head -c 60000 /dev/urandom | base64 -w 0)\\"}" >/dev/null || exit
    done; os POST acks/_flush`);
    await settled();
  });
  afterAll(async () => {
    await world?.stop();
    expect([world.problems, world.denials]).toEqual([[], []]);
  });

  return {
    world: () => world,
    Properties,
    on,
    os,
    commit,
    settled,
    copies,
    untilHealth,
    ids: () => world.members(ID).map(({ id }) => id),
    idAt: (address: string) => world.members(ID).find(({ privateIp }) => privateIp === address)?.id ?? '',
    shardsOn: async (address: string) => (await copies()).filter(({ node }) => node === address).length,
    declare: (addresses: readonly string[]) => {
      Properties.Allocation.LogicalIDs = addresses;
      return commit();
    },
    /** Limits the rate of all copies; `null` lifts the limit. */
    throttle: (rate: string | null) =>
      os('PUT', '_cluster/settings', { persistent: { 'indices.recovery.max_bytes_per_sec': rate } }),
    /** The causes of the group's problems and notices. */
    causes: async () =>
      allFindings((await world.store.read(groupId(ID)))?.status ?? {}).map(({ cause }) => cause?.kind),

    /** Runs `act` under a writer, and reads back every write that has been acknowledged since the founding. */
    underWrites: async (what: string, act: () => Promise<unknown>) => {
      const wroteMore = async () => {
        const { length } = await lines('/srv/acknowledged');
        await world.until('a write', async () => (await lines('/srv/acknowledged')).length > length, 60);
      };
      writers += 1;
      await outside(`rm -f /srv/stop; touch /srv/acknowledged; : >/srv/failed
        (flock 9; n=${writers}000000; until [ -e /srv/stop ]; do n=$((n + 1))
          if os PUT "acks/_doc/$n?timeout=20s" '{}'; then echo $n >>/srv/acknowledged; else echo $n >>/srv/failed; fi
        sleep 0.5; done) 9>/srv/writing </dev/null >/dev/null 2>&1 &`);
      try {
        await wroteMore();
        await act();
        await settled();
        await wroteMore();
      } finally {
        await outside('touch /srv/stop; flock /srv/writing true');
      }
      const lost = await outside(`set -o pipefail; os POST acks/_refresh >/dev/null &&
        os GET 'acks/_search?size=10000&_source=false' | jq -r '.hits.hits[]._id' | sort >/srv/stored &&
        sort /srv/acknowledged | comm -23 - /srv/stored | wc -l`);
      const [acknowledged, failed] = [await lines('/srv/acknowledged'), await lines('/srv/failed')];
      process.stderr.write(
        `${what}: ${failed.length} writes failed; lost ${lost} of ${acknowledged.length} so far\n`,
      );
      return { lost: Number(lost), failed: failed.length };
    },
  };
}
