import { CfnOutput, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { expect, it } from 'vitest';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { appLikeOurs, fakeBundles, logicalIdOf } from '../support/synthesized.js';

it("names each control plane's topic, and keeps an app's own output of that name", () => {
  const stack = new Stack(appLikeOurs(), 'Shop');
  const { topic } = new ControlPlane(stack, 'Blue', { bundles: fakeBundles() });
  new ControlPlane(stack, 'Green', { bundles: fakeBundles(), topic });
  new CfnOutput(stack, 'BlueAlarmTopic', { value: 'mine' });
  expect(Template.fromStack(stack).toJSON().Outputs).toMatchObject({
    BlueAlarmTopic: { Value: 'mine' },
    GreenAlarmTopic: { Value: { Ref: logicalIdOf(topic) } },
  });
});
