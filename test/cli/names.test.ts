import { describe, expect, it } from 'vitest';
import type { GroupSummaryView, InstanceDescriptionView } from '../../lib/app/api-types.js';
import { ApiError, NOW, run } from './world.js';

const answers = {
  'Group.List': () => ({ Groups: ['web', 'workers'].map((ID) => ({ ID }) as GroupSummaryView) }),
  'Group.History': ({ ID }: { ID: string }) => {
    throw new ApiError('NotFound', `Group '${ID}' is not being watched`);
  },
  'Instance.DescribeInstances': () => ({ Instances: [{ ID: 'i-0abc1' } as InstanceDescriptionView] }),
  'Group.ReplaceInstances': () => {
    throw new ApiError('InvalidInput', 'wrong', [
      { path: 'Instances', message: '"i-0abd1" is not a member' },
    ]);
  },
};

describe('a misspelt name', () => {
  it('gets a suggestion of the closest group name', async () => {
    const { err, exitCode } = await run('group history wbe', { answers });
    expect(err).toContain(
      `Group 'wbe' is not being watched, because no group has this ID; did you mean "web"?`,
    );
    expect(exitCode).toBe(1);
  });

  it('is told apart from an unwatched group', async () => {
    expect((await run('group history database', { answers })).err).toContain('no group has this ID');
    expect((await run('group history web', { answers })).err).not.toContain('no group has this ID');
  });

  it('gets a suggestion of the closest instance ID', async () => {
    const { err } = await run('group destroy-instance web i-0abd1 --yes', { answers });
    expect(err).toContain('did you mean "i-0abc1"?');
  });

  it('gets no suggestion when nothing is similar, or the name is correct', async () => {
    expect((await run('group history database', { answers })).err).not.toContain('did you mean');
    expect((await run('group history web', { answers })).err).not.toContain('did you mean');
  });
});

describe('group wait --for', () => {
  const at = (seconds: number, Event: string) => ({
    Key: String(seconds + 5000),
    Time: new Date(NOW + seconds * 1000).toISOString(),
    Event,
    Group: 'web',
    Reason: 'said\nso',
  });
  const events = (all: readonly ReturnType<typeof at>[]) => {
    let looks = 0;
    return {
      'Group.Events': ({ After }: { After?: string }) => {
        looks += 1;
        return {
          Events: all.filter(
            ({ Key, Time }) => Key > (After ?? '') && Date.parse(Time) <= NOW + (looks - 1) * 1000,
          ),
        };
      },
    };
  };

  it('exits at the next event of that name, and ignores earlier ones', async () => {
    const told = events([at(-60, 'rollout.paused'), at(2, 'group.converged'), at(4, 'rollout.paused')]);
    const { out, took } = await run('group wait web --for rollout.paused', { answers: told });
    expect(out).toBe('web: rollout.paused: said\\nso\n');
    expect(took).toBe(4000);
    const since = await run('group wait web --for rollout.paused --since 2m', { answers: told });
    expect(since.took).toBe(0);
  });

  it('times out with 4, and refuses a name that no event has', async () => {
    expect(
      (await run('group wait web --for rollout.failed --timeout 5s', { answers: events([]) })).exitCode,
    ).toBe(4);
    const wrong = await run('group wait web --for rollout.pasued');
    expect(wrong.err).toContain('did you mean "rollout.paused"?');
    expect(wrong.exitCode).toBe(2);
  });
});

it.each([
  ['version', '--version'],
  ['group apply -f a.json -f b.json', 'group apply a.json b.json'],
  ['group diff -f a.json', 'group diff a.json'],
])('reads "%s", as in kubectl, like "%s"', async (line, same) => {
  const [{ out, err, exitCode }, ran] = [await run(same), await run(line)];
  expect(ran).toMatchObject({ out, err, exitCode });
});
