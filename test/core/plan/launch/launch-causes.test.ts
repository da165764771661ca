import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { LAUNCH_CAUSES } from '../../../../lib/core/plan/launch/launch-causes.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import type { Rollout } from '../../../../lib/core/rollout.js';
import {
  count,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  unhealthy,
  V1,
  V2,
} from '../../../support/planner/planner-samples.js';

it('documents the table of launch causes in the protocol', () => {
  const page = readFileSync(
    new URL('../../../../docs/internals/protocol/replacement.md', import.meta.url),
    'utf8',
  );
  const rows = (page.slice(page.indexOf('| Launch |')).split('\n\n')[0] ?? '').split('\n').slice(2);
  const documented = rows
    .map((row) => row.split('|').map((cell) => cell.trim()))
    .map((row) => [row[1], ...row.slice(3, 6)]);
  expect(documented).toEqual(
    Object.entries(LAUNCH_CAUSES).map(([name, { steady, room, pace }]) => [name, steady, room, pace]),
  );
});

describe('a rollout that allows no more of its revision', () => {
  const planned = (phase: Partial<Rollout>, members: readonly InstanceRecord[], pets?: string[]) => {
    const steady = revisionOf({ pets });
    const checkpoints = [{ atPercent: 30, wait: { kind: 'seconds', seconds: 3600 } }] as const;
    const revision = revisionOf({
      pets,
      hash: V2,
      repair: { launchFirst: pets === undefined },
      updating: { maxSurge: count(1), maxFailures: 3, checkpoints },
    });
    const group = groupOf({
      configHash: V2,
      revision: 2,
      rollout: rolloutOf(phase),
      steady: { number: 1, specHash: steady.specHash, configHash: V1 },
    });
    return planGroup(group, { ...revision, number: 2 }, { members, foreign: [], steady }, NOON);
  };
  const canary = healthy('i-3', { configHash: V2 });

  it.each(['canary-bake', 'checkpoint'] as const)(
    'lets LaunchFirst repair from the steady revision in its %s',
    (phase) => {
      const { actions } = planned({ phase, waitUntil: NOON + HOUR }, [
        healthy('i-1'),
        unhealthy('i-2'),
        canary,
      ]);
      expect(actions).toMatchObject([{ kind: 'launch', count: 1, steady: true }]);
    },
  );

  it("keeps a failed canary's place for the next canary, and leaves a wait", () => {
    const failed = unhealthy('i-3', 20 * MINUTE, { configHash: V2, everHealthy: false });
    const { actions, waits } = planned({ phase: 'canary' }, [healthy('i-1'), healthy('i-2'), failed]);
    expect(actions).toMatchObject([{ kind: 'destroy', instance: 'i-3' }]);
    expect(waits.filter(({ work }) => work.kind === 'launch')).toMatchObject([{ reason: 'rollout' }]);
  });

  it('launches a missing pet from the steady revision while a failed canary is terminated', () => {
    const failed = unhealthy('i-3', 20 * MINUTE, { configHash: V2, everHealthy: false, logicalId: 'c' });
    const { actions } = planned(
      { phase: 'canary' },
      [healthy('i-1', { logicalId: 'a' }), failed],
      ['a', 'b', 'c'],
    );
    expect(actions).toMatchObject([{ instance: 'i-3' }, { slot: 'b', steady: true }]);
  });
});
