import { describe, expect, it } from 'vitest';
import {
  healthCheckTaskSchema,
  reconcileInputSchema,
  rolloutStepSchema,
  wakeMessageSchema,
} from '../../../lib/config/requests/lambda-events.js';

const step = { version: 1, group: 'web', rollout: 'r-1', execution: 1, turn: 3 };
const check = {
  version: 1,
  group: 'web',
  rollout: 'r-1',
  execution: 1,
  startedAt: '2026-01-01T00:00:00.123Z',
};

describe('the input of a rollout step', () => {
  it('cannot be combined with another kind of input', () => {
    expect(reconcileInputSchema.parse({ step })).toEqual({ step });
    expect(() => reconcileInputSchema.parse({ step, dryRun: {} })).toThrow();
  });

  it('is parsed strictly', () => {
    expect(rolloutStepSchema.parse(step)).toEqual(step);
    expect(() => rolloutStepSchema.parse({ ...step, pace: 1 })).toThrow('pace');
    expect(() => rolloutStepSchema.parse({ ...step, turn: 0 })).toThrow('turn');
    expect(() => rolloutStepSchema.parse({ ...step, group: '' })).toThrow('group');
  });

  it.each([2, undefined, '1'])('is refused with a named error in version %j', (version) => {
    expect(() => rolloutStepSchema.parse({ ...step, version })).toThrow(
      /version .* is not known to this release, which knows 1: deploy the release/,
    );
  });
});

describe('the input of a health check', () => {
  it("has the execution's start time in the format of Step Functions", () => {
    expect(healthCheckTaskSchema.parse(check).startedAt).toBe(1_767_225_600_123);
    expect(() => healthCheckTaskSchema.parse({ ...check, startedAt: 1_767_225_600_123 })).toThrow(
      'startedAt',
    );
  });

  it('is parsed strictly, and refused in an unknown version', () => {
    expect(() => healthCheckTaskSchema.parse({ ...check, turn: 1 })).toThrow('turn');
    expect(() => healthCheckTaskSchema.parse({ ...check, version: 2 })).toThrow('version 2 is not known');
  });
});

describe('a wake', () => {
  it('carries the time of its cause', () => {
    expect(wakeMessageSchema.parse({ group: 'web', happenedAt: 5 })).toEqual({ group: 'web', happenedAt: 5 });
  });
});
