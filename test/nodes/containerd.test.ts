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
    await world.commit(
      web(sum, ['/bin/sh', '-c', 'echo "$GREETING"; ulimit -Sn; exec httpd -f -v -p 8080 -h /www']),
    );
    const seconds = await world.settle('web', 60);
    process.stderr.write(`containerd: 2 instances healthy after ${seconds} s\n`);
  });
  afterAll(() => world?.stop());

  const reasons = async () => (await world.view('web')).Instances.map(({ Reason }) => Reason);

  it('comes up with its arguments, environment and limits, and passes its probe', async () => {
    expect(await reasons()).toEqual(Array(2).fill('its task runs, the probe passes'));
    const [one] = world.members('web');
    const most = Number((await world.exec(one?.id ?? '', 'ulimit -n 65536; ulimit -Hn')).stdout);
    expect(most).toBeGreaterThan(1024);
    const { stdout } = await world.exec(
      one?.id ?? '',
      'head -n 2 /var/log/holdfast-task.log; curl -s http://127.0.0.1:8080/health; ctr -n holdfast container info task | tr -d \' \\n\' | grep -o \'"memory":{"limit":[0-9]*\'',
    );
    expect(stdout).toBe(`it's fine\n${most}\nwell\n"memory":{"limit":67108864\n`);
  });

  it('has its log rotated, and goes on writing to it', async () => {
    const run = async (script: string) =>
      (await world.exec(world.members('web')[0]?.id ?? '', `cd /var/log; ${script}`)).stdout;
    await run('truncate -s 101M holdfast-task.log; echo newest >>holdfast-task.log');
    const request = 'curl -so /dev/null 127.0.0.1:8080/health; head -c 99 holdfast-task.log';
    await world.until('a new log', async () => /^\S+ response:200/.test(await run(request)), 30);
    expect(
      await run('stat -c %s holdfast-task.log.1; tail -c 9999 holdfast-task.log.1 | grep -ao newest'),
    ).toBe(`${100 * 2 ** 20}\nnewest\n`);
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
