import { describe, expect, it } from 'vitest';
import { FUNCTION_NAMES, type FunctionName } from '../../../lib/core/deployment.js';
import { synthesized } from '../../support/synthesized.js';

const OURS = { 'holdfast.stack': 'Holdfast', 'infrakit.group': 'db' };
const TAGGED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'i-ours': OURS,
  'i-theirs': { ...OURS, 'holdfast.stack': 'Other' },
  'snap-ours': { ...OURS, 'holdfast.snapshot-of': 'Holdfast/db' },
  'snap-theirs': { 'holdfast.snapshot-of': 'Holdfast2/db' },
  'snap-dlm': OURS,
};

const allows = (principal: FunctionName, operation: string, input: object): boolean =>
  synthesized()
    .evaluator()
    .authorise({ principal, service: 'EC2', operation, input }, { tagsOf: (id) => TAGGED[id] }) === 'allow';

const mayTake = (principal: FunctionName, InstanceId: string, Value = 'Holdfast/db') =>
  allows(principal, 'CreateSnapshots', {
    InstanceSpecification: { InstanceId },
    TagSpecifications: [{ ResourceType: 'snapshot', Tags: [{ Key: 'holdfast.snapshot-of', Value }] }],
  });

describe('snapshots', () => {
  it("are taken only by the reconciler, of its own instances, and under its stack's name", () => {
    expect(FUNCTION_NAMES.filter((name) => mayTake(name, 'i-ours'))).toEqual(['reconcile']);
    expect([mayTake('reconcile', 'i-theirs'), mayTake('reconcile', 'i-ours', 'Other/db')]).toEqual([
      false,
      false,
    ]);
  });

  it('are deleted only by the reconciler, and only if it has taken them', () => {
    const allowed = FUNCTION_NAMES.flatMap((name) =>
      ['snap-ours', 'snap-theirs', 'snap-dlm'].flatMap((SnapshotId) =>
        allows(name, 'DeleteSnapshot', { SnapshotId }) ? `${name} ${SnapshotId}` : [],
      ),
    );
    expect(allowed).toEqual(['reconcile snap-ours']);
  });
});
