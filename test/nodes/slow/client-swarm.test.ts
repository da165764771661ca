import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  SWARM_DOCUMENTS,
  SWARM_DRAIN_DOCUMENT,
  SWARM_PLANNED_DRAIN_DOCUMENT,
} from '../../../lib/flavors/swarm/documents.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { softwareImageWith } from '../support/test-image.js';
import { failedRequests, replacing } from '../support/web-client.js';
import { list } from '../swarm-cluster.js';
import { drainReports, resize, SERVICES, startServices, untilRunning } from '../swarm-services.js';

const start = () => startRealWorld({ image: softwareImageWith(), sweepMs: 60_000 });

const roll = (world: RealWorld, ...groups: readonly string[]) =>
  replacing(world, groups, () =>
    Promise.all(groups.map((ID) => world.api('Group.Restart', { ID, Confirm: true }))),
  );

describeOnNodes("a client of a swarm's workers", () => {
  const ID = 'workers';
  let world: RealWorld;
  let client: Awaited<ReturnType<typeof startServices>>;

  beforeAll(async () => {
    world = await start();
    await resize(world, 'managers', 1);
    await resize(world, ID, 2);
    client = await startServices(world, SERVICES, 'managers');
  });
  afterAll(() => world?.stop());

  const losesNone = (what: string, change: () => Promise<unknown>, size: number) =>
    it(`loses no request in a ${what}`, async () => {
      await resize(world, ID, size);
      expect(await failedRequests(world, { ...client, what }, change)).toEqual([]);
      expect(await drainReports(world, ID)).toEqual([]);
    });
  const hostsOf = async (name: keyof typeof SERVICES) => {
    const nodes = await untilRunning(world, name, SERVICES[name].replicas);
    return (await list(world)).filter(({ id }) => nodes.includes(id)).map(({ instance }) => instance);
  };
  const remove = (
    method: 'Group.ReplaceInstances' | 'Group.DestroyInstances',
    Instances: readonly string[],
  ) => replacing(world, [ID], () => world.api(method, { ID, Instances, Confirm: true }), [...Instances]);
  const replaceOne = async () => remove('Group.ReplaceInstances', await hostsOf('one'));

  losesNone('rollout of 2 workers', () => roll(world, ID), 2);
  losesNone('named replacement among 2 workers', replaceOne, 2);
  losesNone(
    'scale-in from 2 workers to 1',
    async () => remove('Group.DestroyInstances', await hostsOf('one')),
    2,
  );
  losesNone('rollout of 4 workers', () => roll(world, ID), 4);
  losesNone('named replacement among 4 workers', replaceOne, 4);
  losesNone('scale-in from 4 workers to 1', () => resize(world, ID, 1), 4);

  it('loses requests of every service with the drain that does not wait', async () => {
    await resize(world, ID, 1);
    const [planned, immediate] = [SWARM_PLANNED_DRAIN_DOCUMENT, SWARM_DRAIN_DOCUMENT].map((name) =>
      SWARM_DOCUMENTS.find((it) => it.name === name),
    );
    if (!planned || !immediate) throw new Error('a drain has no document');
    world.cloud.ssm.putDocument(world.plane.documentName(SWARM_PLANNED_DRAIN_DOCUMENT), {
      ...planned,
      script: immediate.script,
    });
    const failed = await failedRequests(world, { ...client, what: 'no wait' }, () => roll(world, ID));
    expect(new Set(failed.map((line) => line.split(' ')[0]))).toEqual(new Set(client.names));
  });
}, ['dockerd', 'docker']);

describeOnNodes('a client of a swarm whose managers run tasks', () => {
  it('loses no request while managers and workers roll together', async () => {
    const world = await start();
    onTestFinished(world.stop);
    await resize(world, 'managers', 3);
    await Promise.all([resize(world, 'workers', 2), resize(world, 'clients', 1)]);
    const client = await startServices(world, SERVICES, 'clients');
    const what = 'rollout of 3 managers and 2 workers';
    expect(
      await failedRequests(world, { ...client, what }, () => roll(world, 'managers', 'workers')),
    ).toEqual([]);
    expect(await drainReports(world, 'managers', 'workers')).toEqual([]);
  });
}, ['dockerd', 'docker']);
