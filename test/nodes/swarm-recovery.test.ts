import { afterEach, expect, it } from 'vitest';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeScript } from './support/node-script.js';
import type { RealWorld } from './support/real-world.js';
import { softwareImageWith, type TestImage } from './support/test-image.js';
import { isDecided, leaderOf, managers, startSwarmWorld } from './swarm-cluster.js';

/**
 * Leaves the engine without a network agent until its next restart, as Docker's rare race does. Another process holds the gossip port for
 * as long as this engine runs.
 */
const BREAK_AGENT = `set -e
  if [ -d /run/systemd/system ]; then systemctl stop docker.socket docker; else pkill -x dockerd; fi
  retry 60 test ! -e /run/docker.pid
  setsid python3 -c '
import os, socket, time
port = socket.socket(type=socket.SOCK_DGRAM)
port.bind(("", 7946))
open("/run/held", "w")
for exists in False, True:
    while os.path.exists("/run/docker.pid") == exists: time.sleep(0.01)
' >/dev/null 2>&1 </dev/null &
  retry 30 test -e /run/held
  if [ -d /run/systemd/system ]; then systemctl start docker; else setsid dockerd >>/var/log/docker.log 2>&1 </dev/null & fi
  retry 60 docker node ls`;

/** The script outlasts the call that started it. */
const AWAIT_RECOVERY = `has_ended() { ! pgrep -af '^bash /run/holdfast/command-' | cut -d ' ' -f 3 | xargs grep -qs '^force_new_cluster()'; }
  retry 200 has_ended`;

describeOnNodes("a swarm's recovery", () => {
  let world: RealWorld;
  let survivor: string;
  afterEach(() => world?.stop());

  const run = async (script: string) => {
    const { exitCode, stdout, stderr } = await world.exec(survivor, nodeScript(script), 240_000);
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };
  const peers = async () => Number(await run("docker network inspect -f '{{len .Peers}}' ingress"));
  const reportedDown = async () =>
    (await world.api('Flavor.Healthy', { ID: 'managers' })).Instances.flatMap(({ ID, Reason }) =>
      Reason?.includes('overlay networking is down') ? ID : [],
    );
  const ids = () => world.members('managers').map(({ id }) => id);
  const isLost = async () => (await world.view('managers')).QuorumLost !== undefined;

  /** Forms a swarm of three, and returns the managers other than the survivor. */
  const form = async (image: TestImage) => {
    world = await startSwarmWorld({ image, loseEvery: undefined });
    await world.commit(managers(3));
    await world.settle('managers', 240);
    const leader = await leaderOf(world);
    survivor = ids().find((id) => id !== leader) ?? '';
    return ids().filter((id) => id !== survivor);
  };

  it.each([
    ['with', softwareImageWith()],
    ['without', 'plain' as const],
  ])('restores overlay networking %s systemd', async (_, image) => {
    const dead = await form(image);
    await run(BREAK_AGENT);
    await world.until('the fault is reported', async () => String(await reportedDown()) === survivor, 60);
    await Promise.all(dead.map((id) => world.kill(id)));
    await world.until('the quorum is lost', isLost, 180);
    await world.recover('managers', survivor);
    await run(AWAIT_RECOVERY);
    await world.until('the dead are replaced', () => !ids().some((id) => dead.includes(id)), 240);
    await world.settle('managers', 240);
    await world.until('all managers are peers', async () => (await peers()) === 3, 60);
    expect(await reportedDown()).toEqual([]);
  });

  it('refuses a swarm with autolock, which regains its quorum with a second manager', async () => {
    const others = await form(softwareImageWith());
    await run(
      'docker swarm update --autolock && retry 30 grep -q ENCRYPTED /var/lib/docker/swarm/certificates/swarm-node.key',
    );
    await Promise.all(others.map((id) => world.cutOff(id)));
    await world.until('the quorum is lost', isLost, 180);
    const request = { ID: 'managers', Instance: survivor, Confirm: 'managers' };
    await expect(
      world.insist('Flavor.Recover', request, 60, ({ message }) => message.includes('it failed on')),
    ).rejects.toThrow('autolock: start and unlock a majority of its managers');
    await world.reconnect(others[0] ?? '');
    await world.until('the quorum is back', () => isDecided(world), 120);
  });
}, ['dockerd', 'docker', 'python3']);
