import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { failHosts } from '../support/cluster-faults.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'store';
const REASON = 'Parameter Store refuses the new ID';

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

/** Stops the servers of three members of five. @returns the two survivors. */
const loseQuorum = async (world: World, stop = (id: string) => world.software().setDisk(id, 'read-only')) => {
  const addresses = [...PET_ADDRESSES.slice(0, 3), '10.0.1.60', '10.0.1.61'];
  await world.commit(pets(ID, addresses, { plugin: 'cluster', flavor: { ...COMMANDS, Recover: 'recover' } }));
  await world.settle(ID, 3_600);
  const [one = '', two = '', ...others] = idsOf(world, ID);
  for (const id of others) stop(id);
  await world.advance(240);
  return [one, two] as const;
};

/** Each recovery takes this long, and its node reports nothing meanwhile. @returns the nodes that have got one. */
const slowRecoveries = (world: World, seconds: number, { fails = false } = {}) => {
  const [models, nodes] = [world.software(), [] as string[]];
  world.cloud.ssm.useNodes({
    managed: models.managed,
    runOnNode: async (id, document, { Deadline, ...parameters }, delivery) => {
      if (parameters.Action?.[0] === 'Recover') {
        nodes.push(id);
        await world.clock.sleep(seconds * 1000);
        if (fails) return { exitCode: 1, stdout: '', stderr: `holdfast: ${REASON}\n` };
      }
      return models.runOnNode(id, document, parameters, delivery);
    },
  });
  return nodes;
};

const outcomes = async (world: World) =>
  (await world.events(ID)).filter(({ event }) => event.startsWith('cluster.recover'));
const FAILED = [{ event: 'cluster.recovery-failed', reason: expect.stringContaining(REASON) }];

const recover = (world: World, survivor: string, flags = '') =>
  holdfast(world, `flavor recover ${ID} --survivor ${survivor} --confirm ${ID}${flags}`);
const request = (Instance: string) => ({ ID, Instance, Confirm: ID });

describe('a recovery', () => {
  story('exits with 0 after its node has succeeded, with one event', async (world) => {
    const [survivor] = await loseQuorum(world);
    slowRecoveries(world, 200);
    expect(await recover(world, survivor)).toMatchObject({
      exitCode: 0,
      out: expect.stringMatching(/^Recovered/),
    });
    expect(
      world
        .software()
        .clusters()
        .some(({ decides }) => decides),
    ).toBe(true);
    expect(await outcomes(world)).toMatchObject([{ event: 'cluster.recovered', instance: survivor }]);
    await world.advance(180);
    expect(await outcomes(world)).toHaveLength(1);
  });

  for (const seconds of [5, 200])
    story(`fails with its node's reason after ${seconds} s, and lets another survivor try`, async (world) => {
      const [one, two] = await loseQuorum(world);
      slowRecoveries(world, seconds, { fails: true });
      const { exitCode, err } = await recover(world, one);
      expect([exitCode, err.replace(/\s+/g, ' ')]).toEqual([1, expect.stringContaining(REASON)]);
      expect(await outcomes(world)).toMatchObject(FAILED);
      slowRecoveries(world, 1);
      expect((await recover(world, two)).exitCode).toBe(0);
    });

  story(
    'exits with 4 at its timeout, bars another survivor, and reports its failure without a client',
    async (world) => {
      const [one, two] = await loseQuorum(world);
      const nodes = slowRecoveries(world, 400, { fails: true });
      expect((await recover(world, one, ' --timeout 30s')).exitCode).toBe(4);
      await expect(world.api('Flavor.Recover', request(two))).rejects.toThrow(`still running on ${one}`);
      expect([nodes, await outcomes(world)]).toEqual([[one], []]);
      await world.advance(450);
      expect(await outcomes(world)).toMatchObject(FAILED);
    },
  );

  story('no longer bars another survivor once its own is stopped', async (world) => {
    const [one, two] = await loseQuorum(world);
    slowRecoveries(world, 3_000);
    await world.api('Flavor.Recover', request(one));
    world.others.stop(one);
    await world.advance(180);
    slowRecoveries(world, 1);
    expect((await recover(world, two)).exitCode).toBe(0);
  });

  story("names the stop of its survivor's failed host, in the refusal and in status", async (world) => {
    const [one, two] = await loseQuorum(world, (id) => void world.others.terminate(id));
    slowRecoveries(world, 3_000);
    await world.api('Flavor.Recover', request(one));
    const status = async () => (await holdfast(world, 'status')).out;
    await world.advance(120);
    expect(await status()).not.toContain(`stop ${one}`);

    failHosts(world, [one]);
    await world.advance(600);
    const { exitCode, err } = await recover(world, two);
    expect([exitCode, err.replace(/\s+/g, ' ')]).toEqual([1, expect.stringContaining('stop that instance')]);
    expect(await status()).toMatch(new RegExp(`stop ${one} [^]*flavor recover`));

    world.others.stop(one);
    await world.advance(180);
    expect(await status()).not.toContain(`stop ${one}`);
    slowRecoveries(world, 1);
    expect((await recover(world, two)).exitCode).toBe(0);
  });

  story('is not given up by status while Systems Manager can ask nobody', async (world) => {
    const [one] = await loseQuorum(world, (id) => void world.others.terminate(id));
    slowRecoveries(world, 3_000);
    await world.api('Flavor.Recover', request(one));
    await world.advance(120);
    world.faults.add({ kind: 'outage', service: 'SSM' });
    await world.advance(600);
    const { out } = await holdfast(world, 'status');
    expect(out).toContain('call failing');
    expect(out).not.toContain(`stop ${one}`);
  });

  story('runs on only one of two survivors that are named at once', async (world) => {
    const survivors = await loseQuorum(world);
    const nodes = slowRecoveries(world, 20);
    const results: string[] = [];
    for (const id of survivors)
      void world.clock
        .run(() => world.apiWithin('Flavor.Recover', request(id)), id)
        .then(({ Reason }) => Reason, String)
        .then((text) => results.push(text));
    await world.until('both answers', () => results.length === 2, 120);
    expect([nodes.length, results]).toEqual([
      1,
      [expect.stringContaining('still running on'), expect.stringContaining('a new cluster of')],
    ]);
  });
});
