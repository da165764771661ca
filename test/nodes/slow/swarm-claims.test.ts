import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import type { RealWorld } from '../support/real-world.js';
import { replacing } from '../support/web-client.js';
import { list, managers, startSwarmWorld, workers } from '../swarm-cluster.js';

describeOnNodes('a swarm whose engines have wrong labels', () => {
  let world: RealWorld;
  let [manager, older, newer, olderNode] = ['', '', '', ''];

  const ids = (group: string) => world.members(group).map(({ id }) => id);
  const relabel = async (id: string, label: string) => {
    const edit = `import json; path = "/etc/docker/daemon.json"; config = json.load(open(path)); config["labels"] = [${JSON.stringify(`instance=${label}`)}]; json.dump(config, open(path, "w"))`;
    const count = async () => (await list(world)).filter(({ instance }) => instance === label).length;
    const before = await count();
    await world.exec(id, `python3 -c '${edit}' && kill -HUP "$(cat /run/docker.pid)"`);
    await world.until('the new label', async () => (await count()) > before, 60);
  };
  const reported = (id: string) =>
    world.until(
      'the report',
      async () => JSON.stringify(await world.view('managers')).includes(`${olderNode} claims to be ${id}`),
      90,
    );
  const replace = (id: string) =>
    replacing(
      world,
      ['workers'],
      () => world.api('Group.ReplaceInstances', { ID: 'workers', Instances: [id], Confirm: true }),
      [id],
    );

  beforeAll(async () => {
    world = await startSwarmWorld();
    await world.commit(managers(1, { Heartbeat: '5s' }, { Repair: { Grace: '10m' } }));
    for (const size of [1, 2]) {
      await world.commit(workers(size, {}, { Repair: { Grace: '10m' } }));
      await world.settle('workers', 180);
      older ||= ids('workers')[0] ?? '';
    }
    [manager = '', newer = ''] = [...ids('managers'), ...ids('workers').filter((id) => id !== older)];
    olderNode = (await list(world)).find(({ instance }) => instance === older)?.id ?? '';
  });
  afterAll(() => world?.stop());

  it("reports a worker with the manager's ID, and replaces neither", async () => {
    await relabel(older, manager);
    await reported(manager);
    expect([...ids('managers'), ...ids('workers')].sort()).toEqual([manager, older, newer].sort());
  });

  it('drains only the known node of a claimed instance, through a manager with a malformed label', async () => {
    await relabel(manager, 'two words\nand a line');
    await relabel(older, newer);
    await reported(newer);
    await replace(newer);
    expect((await list(world)).filter(({ instance }) => instance === newer)).toMatchObject([
      { id: olderNode, state: 'ready' },
    ]);
  });

  it('drains the claimant with its own instance', async () => {
    await replace(older);
    expect((await list(world)).map(({ id }) => id)).not.toContain(olderNode);
  });

  it('reported no member as unhealthy, and ran without unexpected errors', async () => {
    const events = [...(await world.events('managers')), ...(await world.events('workers'))];
    expect([events.filter(({ event }) => event === 'instance.unhealthy'), world.problems]).toEqual([[], []]);
  });
}, ['dockerd', 'docker']);
