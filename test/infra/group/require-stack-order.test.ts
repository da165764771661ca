import { CfnOutput, CfnWaitConditionHandle, NestedStack, Stack, Stage } from 'aws-cdk-lib';
import { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { requireStackOrder } from '../../../lib/infra/group/require-stack-order.js';
import { GroupList } from '../../../lib/infra/group-list.js';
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

describe("the control plane's stack", () => {
  it('precedes each stack that declares no resource, unless that is elsewhere or would form a cycle', () => {
    const app = testApp({ analyticsReporting: true });
    const stack = (id: string, region = 'eu-west-1', scope: Construct = app) =>
      new Stack(scope, id, { env: { region } });
    const [plane, used, referred] = [stack('Plane'), stack('Used'), stack('Referred')];
    const others = [
      stack('Empty'),
      used,
      referred,
      stack('Far', 'us-east-1'),
      stack('Staged', undefined, new Stage(app, 'Test')),
    ];
    for (const it of [plane, used]) new CfnWaitConditionHandle(it, 'Resource');
    new CfnOutput(plane, 'Reference', { value: referred.stackId });
    new GroupList(new Construct(plane, 'Holdfast'));
    app.synth();
    expect(others.filter((it) => it.dependencies.includes(plane)).map(({ node }) => node.id)).toEqual([
      'Empty',
    ]);
  });
});
