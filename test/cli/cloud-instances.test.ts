import { describe, expect, it } from 'vitest';
import { groupView, instanceView } from './views.js';
import { run } from './world.js';

const answers = {
  'Group.DescribeGroup': () =>
    groupView({
      Instances: [
        instanceView({ ID: 'i-1', State: 'terminated' }),
        instanceView({ ID: 'i-2' }),
        instanceView({ ID: 'i-3', Leader: true }),
        instanceView({ ID: 'i-4', State: 'shutting-down', Leader: true }),
      ],
    }),
  'Cloud.Terminate': () => ({ ID: '' }),
  'Cloud.Kill': () => ({ ID: '' }),
  'Cloud.Start': () => ({ ID: '' }),
  'Cloud.ShutDown': () => ({ ID: '' }),
};

describe('holdfast cloud, commands for one instance', () => {
  it.each([
    ['cloud terminate i-9', 'Terminated i-9\n'],
    ['cloud terminate --any managers', 'Terminated i-2\n'],
    ['cloud kill --leader managers', 'Killed the software of i-3\n'],
    ['cloud shut-down --any managers', 'Shut down i-2\n'],
    ['cloud start i-9', 'Started i-9\n'],
  ])('acts on the instance that `%s` selects', async (line, out) => {
    const ran = await run(line, { answers });
    expect(ran.out).toBe(out);
    expect(ran.exitCode).toBe(0);
  });

  it.each([
    [['i-1', 'i-2'], 'i-2'],
    [['i-1'], 'i-1'],
  ])('takes the leader for --any only if no follower runs: %j', async (ids, id) => {
    const Instances = ids.map((ID) => instanceView({ ID, ...(ID === 'i-1' && { Leader: true }) }));
    const leaderFirst = { ...answers, 'Group.DescribeGroup': () => groupView({ Instances }) };
    expect((await run('cloud terminate --any etcd', { answers: leaderFirst })).out).toBe(
      `Terminated ${id}\n`,
    );
  });

  it('reports a job as done only with --job-done', async () => {
    const paramsOf = async (line: string) => (await run(line, { answers })).sent.at(-1)?.params;
    expect(await paramsOf('cloud shut-down i-9 --job-done')).toEqual({ ID: 'i-9', JobDone: true });
    expect(await paramsOf('cloud shut-down i-9')).toEqual({ ID: 'i-9' });
  });

  it('reports that the group has no such instance', async () => {
    const none = { ...answers, 'Group.DescribeGroup': () => groupView() };
    const ran = await run('cloud kill --leader web', { answers: none });
    expect(ran.err).toContain('group "web" has no leader that is known; see: holdfast group describe web');
    expect(ran.exitCode).toBe(1);
  });

  it.each(['cloud terminate', 'cloud terminate i-1 --any web', 'cloud kill --any web --leader web'])(
    'refuses `%s`, which does not select one instance',
    async (line) => {
      const ran = await run(line, { answers });
      expect(ran.err).toContain('name one instance: by its id, with --any GROUP or with --leader GROUP');
      expect(ran.exitCode).toBe(2);
    },
  );
});
