import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { type LocalPlane, startLocalPlane } from '../../../support/local-plane.js';
import { pets } from '../../../support/scenario/scenario-specs.js';
import { hasBrowser } from '../support/browser.js';
import { checkLooks, openConsole } from '../support/plane-console.js';

/** Every way in which the local cloud takes a member from its cluster. */
const FAULTS: Readonly<Record<string, (plane: LocalPlane, id: string) => unknown>> = {
  'cut-off': ({ machines }, id) => machines.cutOff(id),
  kill: ({ machines }, id) => machines.kill(id),
  terminate: ({ cloud }, id) => cloud.ec2.others.terminate(id),
  stop: ({ cloud }, id) => cloud.ec2.others.stop(id),
  'shut-down': ({ cloud }, id) => cloud.ec2.others.shutDown(id),
  crash: ({ cloud }, id) => cloud.ec2.others.crash(id),
};

const instance = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };

const withClusters = async (names: readonly string[], speed = 1) => {
  const plane = await startLocalPlane({ strict: false });
  for (const [index, name] of names.entries()) {
    const addresses = [0, 1, 2].map((n) => `10.0.1.${20 + 3 * index + n}`);
    await plane.api('Group.CommitGroup', { Spec: pets(name, addresses, { plugin: 'etcd', instance }) });
  }
  await plane.clock.advance(305_000);
  return { plane, ...(await openConsole(plane, speed)) };
};

/** What each part of a group's page says. */
const partsOf = (page: Page) =>
  page.evaluate(() => {
    const all = (selector: string) =>
      [...document.querySelectorAll(selector)].map((it) => it.textContent?.trim());
    const green = ':is(.is-healthy, .is-outdated)';
    return {
      states: [
        ...all('.group-title .status, .rail [aria-current] .unseen'),
        /: (.*) ·/.exec(document.title)?.[1],
      ],
      healthy: [
        all('.figure dd')[2],
        all('.rail [aria-current] .rail-name > .soft')[0]?.split('/')[0],
        /(\d+) healthy/.exec(all('.counts').join())?.[1] ?? 0,
        ...all('.alarm b').map((text) => text?.split(' ')[0]),
        all(`button.cell${green}`).length,
        all(`.rail [aria-current] .cell${green}`).length,
      ].map(Number),
      leaders: all('.cell.leads').length,
      quorum: all('[aria-label=Cluster] > p .status')[0],
      beside: all('.group-title .chip'),
      cards: all('.alarm').length,
    };
  });

/** Checks that all parts of the page agree, and returns the state. */
const agreedState = async (page: Page, moment: string): Promise<string | undefined> => {
  const { states, healthy, leaders, quorum, beside, cards } = await partsOf(page);
  const [state] = states;
  expect(states, moment).toEqual([state, state, state]);
  expect([...new Set(healthy)], moment).toHaveLength(1);
  expect(beside, moment).not.toContain('converged');
  if (state === 'cluster down') expect(cards, moment).toBeGreaterThan(0);
  if (['cluster down', 'electing a leader', 'down'].includes(state ?? '')) {
    expect([healthy[0], leaders], moment).toEqual([0, 0]);
    expect(quorum, moment).not.toBe('quorum kept');
  } else expect(quorum, moment).not.toBe('quorum lost');
  return state;
};

describe.skipIf(!hasBrowser)('the state of a cluster without a quorum', { timeout: 240_000 }, () => {
  it('is the same in the header, the title, the list, the counts and the squares, after every fault', async () => {
    const cases = [
      ...Object.entries(FAULTS).map(([name, inject]) => ({ name, inject, count: 2 })),
      ...Object.entries(FAULTS)
        .slice(0, 3)
        .map(([name, inject]) => ({ name: `all-${name}`, inject, count: 3 })),
    ];
    const { plane, page, inTurn, advance } = await withClusters(cases.map(({ name }) => name));
    for (const { name, inject, count } of cases) {
      await page.evaluate(`location.hash = '#/group/${name}'`);
      await page.waitForSelector(`.group-page:has(h1:text-is("${name}")) :text-is("quorum kept")`);
      await inTurn(async () => {
        for (const { id } of plane.members(name).slice(-count)) await inject(plane, id);
        await plane.api('Group.DescribeGroup', { ID: name, Fresh: true });
      });
      const states = [];
      for (const seconds of [1, 5, 10, 20, 45, ...(count === 3 ? [400] : [])]) {
        await advance(seconds);
        states.push(await agreedState(page, `${name}, after step ${states.length}`));
      }
      expect(states.join(), name).toMatch(count === 2 ? /cluster down/ : /down/);
    }
  });

  it('counts nobody as healthy while the records of members that are cut off still do', async () => {
    const { plane, page, inTurn, advance } = await withClusters(['kv'], 0);
    await page.click('.band');
    await inTurn(async () => {
      for (const { id } of plane.members('kv').slice(1)) plane.machines.cutOff(id);
      let stored = await plane.api('Group.DescribeGroup', { ID: 'kv', Fresh: true });
      for (let second = 0; second < 60 && !stored.State.NoQuorum; second += 1) {
        await plane.clock.advance(1_000);
        stored = await plane.api('Group.DescribeGroup', { ID: 'kv' });
      }
      expect(stored).toMatchObject({ State: { NoQuorum: true }, Counts: { Healthy: 3 } });
    });
    await advance(0);
    expect(await agreedState(page, 'at once')).toBe('cluster down');
    await page.click('.rail-all');
    expect(await page.textContent('.attention')).toContain('cluster down0 of 3 healthy');
  });

  it('is an election while a majority runs, and names the failed members on the page of the fleet', async () => {
    const { plane, page, inTurn, advance } = await withClusters(['kv']);
    await page.click('.band');
    const leader = /i-\w+/.exec((await page.getAttribute('.cell.leads', 'aria-label')) ?? '')?.[0] ?? '';
    await inTurn(async () => plane.cloud.ec2.others.terminate(leader));
    const states = [];
    for (const seconds of [1, 1, 2, 4, 8]) {
      await advance(seconds);
      states.push(await agreedState(page, `after step ${states.length}`));
    }
    expect(states).toContain('electing a leader');
    expect(states).not.toContain('cluster down');

    await advance(900);
    await page.click('.rail-all');
    await advance(1);
    const dead = plane
      .members('kv')
      .slice(1)
      .map(({ id }) => id);
    await inTurn(async () => {
      for (const id of dead) plane.machines.cutOff(id);
      await plane.api('Group.DescribeGroup', { ID: 'kv', Fresh: true });
    });
    await advance(15);
    await page.waitForSelector('h1:text-is("1 group is down")');
    for (const id of dead) expect(await page.textContent('.alarm')).toContain(id);
    expect(await page.innerText('main')).not.toMatch(/converged|(?<!0 of |0\/)3 healthy/);
    await checkLooks(page, 'outage-fleet-first');
  });
});
