import { describe, expect, it } from 'vitest';
import { rolloutId, specHash } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { beginRollout } from '../../../lib/core/rollout/begin-rollout.js';
import type { RolloutFacts } from '../../../lib/core/rollout/rollout-facts.js';
import type { Rollout } from '../../../lib/core/rollout.js';
import {
  type Declared,
  groupOf,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  V2,
  V3,
} from '../../support/planner/planner-samples.js';

const none: RolloutFacts = { outdated: 0, outdatedUnderWay: 0, fresh: 3, proved: 3 };
const some: RolloutFacts = { outdated: 2, outdatedUnderWay: 1, fresh: 1, proved: 1 };
const FRESH = rolloutId('fresh');

const begin = (
  facts: RolloutFacts,
  group: Partial<GroupRecord> = {},
  { updating = {}, hash = V2 }: Declared = {},
  hasId = true,
) =>
  beginRollout(
    groupOf({ configHash: hash, ...group }),
    { ...revisionOf({ hash, updating }), number: 3 },
    facts,
    NOON,
    hasId ? FRESH : undefined,
  );

describe('beginRollout', () => {
  it('begins a rollout from the steady revision when members are outdated', () => {
    const steady = { number: 1, specHash: specHash('s1'), configHash: V3 };
    const { rollout, superseded } = begin(some, { steady });
    expect(superseded).toBeUndefined();
    expect(rollout).toMatchObject({
      id: FRESH,
      number: 1,
      status: 'running',
      phase: 'canary',
      from: 1,
      to: 3,
      configHash: V2,
      isRollback: false,
      startedAt: NOON,
      total: 4,
      replaced: 0,
      execution: 0,
    });
  });

  it('begins no rollout without outdated members, an ID, a watch or a rolling strategy', () => {
    expect(begin(none)).toEqual({});
    expect(begin(some, {}, {}, false)).toEqual({});
    for (const watch of ['freeing', 'free', 'destroying'] as const)
      expect(begin(some, { watch })).toEqual({});
    expect(begin(some, {}, { updating: { strategy: 'opportunistic' } })).toEqual({});
  });

  it('keeps a rollout to the same config, whatever its revision number', () => {
    expect(begin(some, { rollout: rolloutOf({ to: 3 }) })).toEqual({ rollout: rolloutOf({ to: 3 }) });
    expect(begin(none, { rollout: rolloutOf({ to: 2 }) })).toEqual({ rollout: rolloutOf({ to: 3 }) });
    const paused = rolloutOf({ status: 'paused', to: 3 });
    expect(begin(some, { rollout: paused })).toEqual({ rollout: paused });
  });

  it('begins a new rollout when its config returns after another one', () => {
    const stopped = rolloutOf({ status: 'stopped', to: 1, endedAt: NOON - 1 });
    const revision = (number: number, configHash: typeof V2) => ({
      number,
      specHash: specHash(`s${number}`),
      configHash,
      at: NOON,
      origin: 'api' as const,
    });
    const history = [revision(3, V2), revision(2, V3), revision(1, V2)];
    expect(begin(some, { rollout: stopped, history }).rollout).toMatchObject({
      id: FRESH,
      status: 'running',
    });
    const same = [revision(3, V2), revision(2, V2), revision(1, V2)];
    expect(begin(some, { rollout: stopped, history: same }).rollout?.status).toBe('stopped');
  });

  it('supersedes a rollout to another config, and begins a new one only when members are outdated', () => {
    const group = { rollout: rolloutOf({ configHash: V3, replaced: 1, number: 7 }) };
    const ended = {
      number: 7,
      status: 'superseded',
      reason: 'revision 3 was committed; 1 of 3 done',
      endedAt: NOON,
    };
    const { rollout, superseded } = begin(some, group);
    expect(superseded).toMatchObject(ended);
    expect(rollout).toMatchObject({ number: 8, id: FRESH });
    expect(begin(none, group)).toEqual({ rollout: expect.objectContaining(ended) });
  });

  it('supersedes a rollout that began before a restart was requested', () => {
    const { superseded } = begin(some, { rollout: rolloutOf(), restartBefore: NOON });
    expect(superseded?.reason).toBe('a restart was requested; 0 of 3 done');
    const carrying = rolloutOf({ to: 3, restartBefore: NOON - MINUTE });
    expect(begin(some, { rollout: carrying, restartBefore: NOON - MINUTE }).superseded).toBeUndefined();
  });

  it('leaves a finished rollout unchanged, unless it failed and no member is outdated', () => {
    const over = (change: Partial<Rollout>) => rolloutOf({ configHash: V3, endedAt: NOON - 1, ...change });
    for (const status of ['failed', 'succeeded', 'rolled-back', 'superseded'] as const) {
      const { rollout, superseded } = begin(some, { rollout: over({ status }) });
      expect(superseded).toBeUndefined();
      expect(rollout?.id).toBe(FRESH);
      const ended = begin(none, { rollout: over({ status }) });
      if (status === 'failed') expect(ended.rollout?.status).toBe('superseded');
      else expect(ended).toEqual({ rollout: over({ status }) });
    }
  });

  it('stops a rollout whose group is unwatched, or whose strategy became opportunistic', () => {
    expect(begin(some, { rollout: rolloutOf(), watch: 'freeing' }).rollout).toMatchObject({
      status: 'stopped',
      reason: 'the group is freeing',
      endedAt: NOON,
    });
    const opportunistic = { updating: { strategy: 'opportunistic' as const } };
    expect(begin(some, { rollout: rolloutOf() }, opportunistic).rollout?.status).toBe('stopped');
  });

  it('recognizes a rollback by the origin of its revision', () => {
    const history = [{ number: 3, specHash: specHash('s3'), configHash: V2, at: NOON, origin: 'rollback' }];
    expect(begin(some, { history }).rollout?.isRollback).toBe(true);
  });
});
