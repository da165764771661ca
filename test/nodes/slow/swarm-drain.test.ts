import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { softwareImageWith } from '../support/test-image.js';
import { replacing } from '../support/web-client.js';
import { CREATE, drainReports, firstOf, onManager, resize, untilRunning } from '../swarm-services.js';

const ID = 'workers';
const START_FIRST = '--update-order start-first';
const IDLE = "web sh -c 'sleep 9999'";
/** The task is starting until its node has the file. */
const GATED = `${START_FIRST} --mount type=bind,src=/srv,dst=/srv --health-cmd 'test -e /srv/open' --health-interval 3s --health-start-period 1h`;

describeOnNodes('a planned drain of a swarm worker', () => {
  let world: RealWorld;
  const manager = (script: string) => onManager(world, script);
  const create = (name: string, rest: string) =>
    manager(`${CREATE} --name ${name} --constraint node.role==worker --stop-grace-period 1s ${rest}`);
  const inspect = (name: string, field: string) =>
    manager(`docker service inspect ${name} -f '{{json ${field}}}'`);
  const forces = async (name: string) => Number(await inspect(name, '.Spec.TaskTemplate.ForceUpdate'));
  const open = () => Promise.all(world.members(ID).map(({ id }) => world.exec(id, 'touch /srv/open')));
  const restart = () => world.api('Group.Restart', { ID, Confirm: true });
  const lastReport = async () => (await drainReports(world, ID)).at(-1);
  const specOf = (node?: string) =>
    manager(
      `docker node inspect ${node} -f '{{.Spec.Availability}}{{range $key, $_ := .Spec.Labels}} {{$key}}{{end}}'`,
    );

  beforeAll(async () => {
    world = await startRealWorld({ image: softwareImageWith(), sweepMs: 60_000, realTime: true });
    await resize(world, 'managers', 1);
    await resize(world, ID, 1);
    await open();
    await create('gated', `${GATED} ${IDLE}`);
    await untilRunning(world, 'gated', 1);
  });
  afterAll(() => world?.stop());

  it('forces once over several commands, and waits for no service that cannot move', async () => {
    onTestFinished(
      async () => void (await manager('docker service rm single global pinned back crashing unready paused')),
    );
    const old = firstOf(world, ID);
    await world.exec(old, 'mkdir /srv/only-here');
    await create('single', IDLE);
    await create('global', `--mode global ${START_FIRST} ${IDLE}`);
    await create('pinned', `${START_FIRST} --constraint engine.labels.instance==${old} ${IDLE}`);
    await create(
      'back',
      `${START_FIRST} --update-failure-action rollback --mount type=bind,src=/srv/only-here,dst=/srv --restart-max-attempts 2 ${IDLE}`,
    );
    await create('crashing', `${START_FIRST} web missing`);
    await create('unready', `${START_FIRST} --health-cmd false --health-start-period 1h ${IDLE}`);
    await create('paused', `${START_FIRST} ${IDLE}`);
    for (const name of ['single', 'pinned', 'back', 'paused']) await untilRunning(world, name, 1);
    await manager('docker service update -qd --no-resolve-image --args missing paused');
    const status = () => inspect('paused', '.UpdateStatus');
    await world.until('a paused update', async () => (await status()).includes('"paused"'), 30);
    const paused = await status();

    await replacing(world, [ID], async () => {
      await restart();
      const commands = new Set<string>();
      const isSentAgain = async () => {
        for (const order of (await world.store.read(groupId(ID)))?.orders ?? [])
          if (order.kind === 'drain' && order.commandId) commands.add(order.commandId);
        return commands.size > 1;
      };
      await world.until('a second command', isSentAgain, 90);
      await open();
    });

    const report = (await lastReport()) ?? '';
    expect(report.replace('stopped the last task of ', '').split(', ').sort()).toEqual([
      'back (its update has failed)',
      'paused (its update is paused)',
      'pinned (no node can take its tasks)',
      'single (it updates stop-first)',
    ]);
    expect(await forces('gated')).toBe(1);
    for (const name of ['single', 'global', 'crashing', 'unready', 'paused'])
      expect(await forces(name), name).toBe(0);
    expect(await status()).toBe(paused);
  });

  it('drains before DrainTimeout ends and reports it, which fails no rollout', async () => {
    await resize(world, ID, 1, { DrainTimeout: '50s' });
    await replacing(world, [ID], restart);
    expect(await lastReport()).toBe('DrainTimeout left no more time to wait for gated');
    expect((await world.view(ID)).Rollout?.Status).toBe('succeeded');
    await open();
    await untilRunning(world, 'gated', 1);
  });

  it('returns the node to service when no further command arrives, and starts over after the freeze', async () => {
    await resize(world, ID, 1, { DrainTimeout: '140s' });
    const [node] = await untilRunning(world, 'gated', 1);
    const reports = await drainReports(world, ID);
    await replacing(world, [ID], async () => {
      await restart();
      await world.until(
        'a pause',
        async () => (await specOf(node)) === 'pause holdfast.instance holdfast.leaving holdfast.progress',
        60,
      );
      await world.api('Group.Freeze', { ID, Reason: 'test' });
      await world.until('its return', async () => (await specOf(node)) === 'active holdfast.instance', 90);
      await open();
      await world.api('Group.Thaw', { ID });
    });
    expect(await drainReports(world, ID)).toEqual(reports);
  });

  it("restores the node's availability when the removal fails, and reports what Docker said", async () => {
    await resize(world, ID, 1, { DrainTimeout: '40s' });
    const [node] = await untilRunning(world, 'gated', 1);
    await manager(`install /dev/stdin /usr/local/bin/docker <<'SH'
#!/bin/sh
[ "$1 $2" != 'node rm' ] || { echo 'no space left' >&2; exit 1; }
exec /usr/bin/docker "$@"
SH`);
    await restart();
    await world.until('a failure', async () => (await world.view(ID)).Rollout?.Status === 'paused', 90);
    expect(await lastReport()).toContain(`cannot remove ${node}: no space left`);
    expect(await specOf(node)).toBe('active holdfast.instance');
  });
}, ['dockerd', 'docker']);
