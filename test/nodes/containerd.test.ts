import { afterAll, beforeAll, expect, it } from 'vitest';
import { cattle } from '../support/scenario/scenario-specs.js';
import { BUSYBOX_IMAGE, busyboxArchive } from './support/busybox-archive.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';
import { softwareImageWith } from './support/test-image.js';

describeOnNodes('an image on containerd', () => {
  let world: RealWorld;
  const web = (sum: string, args: readonly string[]) =>
    cattle('web', 2, {
      plugin: 'containerd',
      flavor: {
        Image: BUSYBOX_IMAGE,
        Archive: { Path: '/opt/web.tar', SHA256: sum },
        Args: [...args],
        Env: { GREETING: "it's fine" },
        Memory: 64,
        Probe: { HTTP: { Port: 8080, Path: '/health' } },
      },
      properties: { Repair: { Grace: '10s' } },
    });
  let sum: string;

  beforeAll(async () => {
    const archive = busyboxArchive();
    sum = archive.sha256;
    world = await startRealWorld({
      image: softwareImageWith(),
      files: { '/opt/web.tar': archive.path },
      loseEvery: 10,
    });
    await world.commit(web(sum, ['/bin/sh', '-c', 'echo "$GREETING"; exec httpd -f -p 8080 -h /www']));
    const seconds = await world.settle('web', 60);
    process.stderr.write(`containerd: 2 instances healthy after ${seconds} s\n`);
  });
  afterAll(() => world?.stop());

  const reasons = async () => (await world.view('web')).Instances.map(({ Reason }) => Reason);

  it('comes up with its arguments, environment and limit, and passes its probe', async () => {
    expect(await reasons()).toEqual(Array(2).fill('its task runs, the probe passes'));
    const [one] = world.members('web');
    const { stdout } = await world.exec(
      one?.id ?? '',
      'cat /var/log/holdfast-task.log; curl -s http://127.0.0.1:8080/health; ctr -n holdfast container info task | tr -d \' \\n\' | grep -o \'"memory":{"limit":[0-9]*\'',
    );
    expect(stdout).toBe('it\'s fine\nwell\n"memory":{"limit":67108864\n');
  });

  it('has its instance replaced when the task dies', async () => {
    const [doomed] = world.members('web');
    const id = doomed?.id ?? '';
    await world.exec(id, 'ctr -n holdfast task kill -s SIGKILL task');
    const from = world.now();
    await world.until('the instance gone', () => !world.members('web').some((it) => it.id === id), 60);
    const gone = (world.now() - from) / 1000;
    await world.settle('web', 60);
    const whole = (world.now() - from) / 1000;
    process.stderr.write(`containerd: task killed, destroyed after ${gone} s, whole after ${whole} s\n`);
    const told = (await world.events('web')).map(({ reason }) => reason).join('\n');
    expect(told).toContain('its task has exited');
  });

  it('ran without unexpected errors', () => {
    expect(world.problems).toEqual([]);
  });
}, ['containerd', 'ctr', 'runc']);
