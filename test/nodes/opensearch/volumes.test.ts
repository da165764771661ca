import { totalmem } from 'node:os';
import { expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { cutPower } from '../support/failed-host.js';
import { ID, opensearchCluster } from './opensearch-cluster.js';

const THREE = ['10.0.1.80', '10.0.2.80', '10.0.3.80'];
const FOURTH = '10.0.1.81';
const DELAY = 'index.unassigned.node_left.delayed_timeout';
const UNNOTICED = { lost: 0, failed: 0 };

describeOnNodes('examples/opensearch.yaml', () => {
  const cluster = opensearchCluster();
  const { world, ids, idAt, underWrites, shardsOn } = cluster;
  const layout = async () => (await cluster.copies()).map(({ shard, node }) => `${shard} ${node}`).sort();
  const accepts = () => cluster.os('PUT', 'acks/_doc/probe?timeout=5s', {}).then(Boolean, () => false);
  const losesNothingInPowerCut = (isYoung: boolean) => async () => {
    const { lost } = await underWrites('power cut', () => cutPower(world(), ID, ids(), { isYoung }));
    expect(lost).toBe(0);
  };

  it('loses no write in a power cut just after joining', losesNothingInPowerCut(true));

  it('configures a heap of half the memory', async () => {
    const options = await cluster.on(idAt(FOURTH), 'cat /opt/opensearch/config/jvm.options.d/*.options');
    const half = Math.min(Math.floor(totalmem() / 2 ** 21), 30 * 1024);
    expect(options.split('\n')).toEqual([`-Xms${half}m`, `-Xmx${half}m`]);
  });

  it('keeps every shard and accepts writes without a zone of two members', async () => {
    const { metadata } = await cluster.os('GET', '_cluster/state/metadata');
    expect(metadata.cluster_coordination.last_committed_config).toHaveLength(5);
    const zone = ['10.0.1.80', FOURTH].map(idAt);
    const { lost } = await underWrites('loss of a zone', async () => {
      await Promise.all(zone.map(world().cutOff));
      await cluster.untilHealth('three members', 'wait_for_nodes=3&wait_for_status=yellow');
      await world().until('a write', accepts, 60);
      await Promise.all(zone.map(world().reconnect));
    });
    expect(lost).toBe(0);
  });

  it('fails no write in a scale-in', async () =>
    expect(await underWrites('scale-in', () => cluster.declare([...THREE, FOURTH]))).toEqual(UNNOTICED));

  it("fails no write in a rollout, moves no shard, and leaves the indexes' settings as they were", async () => {
    await cluster.os('PUT', 'patient', { settings: { [DELAY]: '2h' } });
    await cluster.settled();
    const settings = () => cluster.os('GET', '_all/_settings?flat_settings');
    const own = await settings();
    const [before, placed] = [ids(), await layout()];
    cluster.Properties.Instance.Properties.RunInstancesInput.InstanceType = 't3.large';
    expect(await underWrites('rollout', cluster.commit)).toEqual(UNNOTICED);
    expect(ids().filter((id) => before.includes(id))).toEqual([]);
    expect(await layout()).toEqual(placed);

    const tick = () => cluster.on(idAt(FOURTH), '/usr/local/bin/opensearch-stay');
    await tick();
    expect(await settings()).toMatchObject({ acks: { settings: { [DELAY]: '901s' } }, patient: own.patient });
    await cluster.os('PUT', '_cluster/settings', { persistent: { 'cluster.metadata.delayed_until': 1 } });
    await tick();
    expect(await settings()).toEqual(own);
    await cluster.os('DELETE', 'patient');
  });

  it('loses no write when the cluster manager is terminated', async () => {
    const [{ node }] = await cluster.os('GET', '_cat/cluster_manager?format=json');
    const id = idAt(node);
    const { lost } = await underWrites('termination', async () => {
      await world().kill(id);
      world().terminate(id);
      await world().until('its successor', () => !['', id].includes(idAt(node)), 120);
    });
    expect(lost).toBe(0);
  });

  it('fails no write in a throttled scale-in, and gives the shards back if it is reverted', async () => {
    const id = idAt(FOURTH);
    const startMove = async () => {
      await cluster.throttle('1kb');
      await cluster.declare(THREE);
      await world().until('the notice', async () => (await cluster.causes()).includes('moving'), 120);
      expect(ids()).toContain(id);
    };
    const written = await underWrites('throttled scale-in', async () => {
      await startMove();
      await cluster.declare([...THREE, FOURTH]);
      await cluster.throttle(null);
      await cluster.settled();
      expect([idAt(FOURTH), await shardsOn(FOURTH)]).toEqual([id, 0]);
      await cluster.on(id, "touch -d '-16 minutes' /run/opensearch-leaving");
      await world().until('its shards', async () => (await shardsOn(FOURTH)) > 0, 90);
      await cluster.settled();

      await startMove();
      await cluster.throttle(null);
    });
    expect(written).toEqual(UNNOTICED);
    expect(ids()).not.toContain(id);
  });

  it('fails no write in an exchange of addresses whose shards can go only to the new member', async () => {
    await cluster.declare(THREE);
    await cluster.settled();
    await cluster.os('PUT', 'acks/_settings', { number_of_replicas: 2 });
    await cluster.settled();
    const exchange = () => cluster.declare(['10.0.1.80', '10.0.2.81', '10.0.3.80']);
    expect(await underWrites('exchange', exchange)).toEqual(UNNOTICED);
    expect(await shardsOn('10.0.2.81')).toBe(4);
  });

  it('loses no write in a power cut of all members', losesNothingInPowerCut(false));

  it('refuses writes while a disk is 95% full, and accepts them again by itself', async () => {
    const before = ids();
    const [id = ''] = before;
    const { lost } = await underWrites('full disk', async () => {
      await cluster.on(id, 'fallocate -l $(($(df -m --output=avail /data | tail -n 1) - 60))M /data/ballast');
      await world().until('a refusal', async () => !(await accepts()), 90);
      expect(await cluster.os('GET', 'acks/_settings?flat_settings')).toMatchObject({
        acks: { settings: { 'index.blocks.read_only_allow_delete': 'true' } },
      });
      await cluster.on(id, 'rm /data/ballast');
      await world().until('a write', accepts, 90);
    });
    expect([lost, ids()]).toEqual([0, before]);
  });
}, ['micromamba']);
