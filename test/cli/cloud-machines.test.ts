import { describe, expect, it } from 'vitest';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { aSite } from '../local/models/a-site.js';
import { documentOf, type Given, run } from './world.js';

const PATH = '/holdfast/local/demo';

describe("holdfast cloud, commands for an instance's software", () => {
  const aManager = async () => {
    const site = await aSite();
    const id = site.launch('swarm/manager', { Path: PATH });
    await site.advance(30);
    const endpoint = cloudEndpoint(site.cloud, site.faults, 'config', site.models);
    const given: Pick<Given, 'connect'> = {
      connect: async () => ({ name: 'local cloud', send: (request) => endpoint(request) }),
    };
    return {
      site,
      id,
      given,
      look: async () => (await site.ask(id, 'swarm-look', { Path: PATH }, 30)).exitCode,
    };
  };

  it('kills the software on the instance', async () => {
    const { id, given, look } = await aManager();
    expect(await look()).toBe(0);
    expect((await run(`cloud kill ${id}`, given)).out).toBe(`Killed the software of ${id}\n`);
    expect(await look()).toBe(66);
  });

  it('disconnects the instance from the network, and reconnects it', async () => {
    const { id, given, look } = await aManager();
    expect((await run(`cloud cut-off ${id}`, given)).out).toBe(`Cut off ${id}\n`);
    expect(await look()).toBe(-1);
    expect(documentOf(await run(`cloud reconnect ${id} --json`, given))).toEqual({ id });
    expect(await look()).toBe(0);
  });

  it('fills the disk, and frees it again', async () => {
    const { site, id, given } = await aManager();
    const notes = async () => (await site.ask(id, 'swarm-look', { Path: PATH }, 30)).stderr;
    expect((await run(`cloud fill ${id}`, given)).out).toBe(`/ on ${id} is 95% full\n`);
    expect([await notes(), site.models.serves(id)]).toEqual([
      expect.stringContaining('disk nearly-full /'),
      true,
    ]);
    await run(`cloud fill ${id} --percent 100%`, given);
    expect([await notes(), site.models.serves(id)]).toEqual([expect.stringContaining('disk full /'), false]);
    await run(`cloud fill ${id} --percent 90`, given);
    expect([await notes(), site.models.serves(id)]).toEqual([expect.not.stringContaining('disk'), true]);
    for (const bad of ['101', 'most', '9.5'])
      expect((await run(`cloud fill ${id} --percent ${bad}`, given)).err).toContain(
        `from 0 to 100, not "${bad}"`,
      );
  });

  it('refuses an instance that is unknown or not running', async () => {
    const { site, id, given } = await aManager();
    expect((await run('cloud kill i-nobody', given)).err).toContain('no instance "i-nobody"');
    site.cloud.ec2.others.terminate(id);
    const refused = await run(`cloud cut-off ${id}`, given);
    expect(refused.exitCode).toBe(1);
    expect(refused.err).toContain(`"${id}" is not running`);
  });
});
