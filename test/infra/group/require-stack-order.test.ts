import { CfnOutput, NestedStack, Stack } from 'aws-cdk-lib';
import { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { requireStackOrder } from '../../../lib/infra/group/require-stack-order.js';
import { testApp } from '../../support/test-app.js';

type Stacks = Readonly<Record<'plane' | 'network' | 'data', Stack>>;

/** `arrange` returns the scope of the group, which refers to the control plane's stack. */
const mistakesOf = (arrange: (stacks: Stacks) => Construct) => {
  const app = testApp();
  const [plane, network, data] = [new Stack(app, 'Plane'), new Stack(app, 'Network'), new Stack(app, 'Data')];
  const group = new Construct(arrange({ plane, network, data }), 'db');
  new CfnOutput(group, 'Reference', { value: plane.stackId });
  const check = requireStackOrder(group, new Construct(plane, 'Holdfast'));
  app.synth({ skipValidation: true });
  return check();
};

describe('requireStackOrder', () => {
  it("does not accept the dependency that the group's own reference gives", () => {
    expect(mistakesOf(({ data }) => data)).toEqual([
      expect.stringContaining('add data.addStackDependency(plane) to the app'),
    ]);
  });

  it('accepts an indirect dependency of the top-level stack', () => {
    const mistakes = mistakesOf(({ plane, network, data }) => {
      data.addStackDependency(network);
      network.addStackDependency(plane);
      return new NestedStack(data, 'Nested');
    });
    expect(mistakes).toEqual([]);
  });

  it("needs nothing within the control plane's stack", () => {
    expect(mistakesOf(({ plane }) => new NestedStack(plane, 'Nested'))).toEqual([]);
  });
});
