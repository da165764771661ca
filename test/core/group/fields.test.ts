import { describe, expect, it } from 'vitest';
import {
  fieldsSafeAfterCommand,
  fieldsStoredBeforeReobserving,
  GROUP_FIELD_RULES,
} from '../../../lib/core/group/fields.js';
import type { GroupChange } from '../../../lib/core/group/group-change.js';

const changeOf = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [name, undefined])) as GroupChange;

describe('the result of a pass whose group was woken meanwhile', () => {
  it('stores the status and the counted failures before the next observation, and keeps the lease', () => {
    const change = changeOf('status', 'backoff', 'fallbackBackoff', 'breaker', 'lease', 'digest', 'rollout');
    expect(Object.keys(fieldsStoredBeforeReobserving(change))).toEqual([
      'status',
      'backoff',
      'fallbackBackoff',
      'breaker',
    ]);
  });

  it('releases the lease, and drops what depends on the revision', () => {
    const change = changeOf('lease', 'status', 'rollout', 'basis', 'steady', 'finished', 'untried');
    expect(Object.keys(fieldsSafeAfterCommand(change))).toEqual(['lease', 'status']);
  });

  it('never overwrites a field that a command writes', () => {
    const names = Object.entries(GROUP_FIELD_RULES).flatMap(([name, { writer }]) =>
      writer === 'pass' ? [] : [name],
    );
    expect(fieldsSafeAfterCommand(changeOf(...names))).toStrictEqual({});
    expect(fieldsStoredBeforeReobserving(changeOf(...names))).toStrictEqual({});
  });
});
