import { describe, expect, it } from 'vitest';
import { NO_BACKOFF } from '../../../../lib/core/group/group-record.js';
import {
  booting,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  plan,
  unhealthy,
  unknown,
} from '../../../support/planner/planner-samples.js';

const names = (...given: Parameters<typeof plan>) => plan(...given).problems.map(({ name }) => name);

describe('the problems that a plan finds', () => {
  it('include a cluster with 1 of 3 healthy members at once, but not one that is starting', () => {
    const three = { pets: ['a', 'b', 'c'], quorum: 3 };
    const [a, b, c] = ['a', 'b', 'c'].map((logicalId) => ({ logicalId }));
    const first = healthy('i-1', a);
    expect(plan(three, [first, unhealthy('i-2', MINUTE, b), unhealthy('i-3', MINUTE, c)]).problems).toEqual([
      { name: 'no majority', why: '1 of 3 members are healthy (i-2: impaired)' },
    ]);
    expect(names(three, [first, healthy('i-2', b), unhealthy('i-3', MINUTE, c)])).toEqual([]);
    expect(names(three, [first, booting('i-2', MINUTE, b), booting('i-3', MINUTE, c)])).toEqual([]);
  });

  it('include failed launches, unless it is the first and other members are healthy', () => {
    const failed = (failures: number) => ({
      backoff: {
        ...NO_BACKOFF,
        failures,
        lastAt: NOON,
        notBefore: NOON + MINUTE,
        configHash: groupOf().configHash,
      },
    });
    expect(names({ size: 2 }, [healthy('i-1')], failed(1))).toEqual([]);
    expect(names({ size: 2 }, [healthy('i-1')], failed(2))).toEqual(['launches failing']);
    expect(names({ size: 2 }, [], failed(1))).toEqual(['launches failing']);
  });

  it('include a member that is past its grace and is never replaced', () => {
    const off = { size: 1, repair: { enabled: false } };
    expect(names({ size: 1 }, [unhealthy('i-1')])).toEqual([]);
    expect(names(off, [unhealthy('i-1', MINUTE)])).toEqual([]);
    expect(names(off, [unhealthy('i-1')])).toEqual(['repair blocked']);
    expect(names({ size: 1 }, [unknown('i-1', MINUTE)])).toEqual([]);
    expect(names({ size: 1 }, [unknown('i-1')])).toEqual(['health unknown']);
  });

  it('include an instance that a user has stopped', () => {
    const stateReason = { code: 'Client.UserInitiatedShutdown', message: '' };
    const stopped = unhealthy('i-1', 11 * MINUTE, { state: 'stopped', stateReason });
    expect(names({ size: 1 }, [stopped, healthy('i-2')])).toEqual(['instance stopped']);
  });
});
