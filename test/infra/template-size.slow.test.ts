import { readFileSync } from 'node:fs';
import { Lazy, Stack, type StackProps } from 'aws-cdk-lib';
import { CfnTopicPolicy } from 'aws-cdk-lib/aws-sns';
import { describe, expect, it } from 'vitest';
import { ControlPlane, SwarmCluster } from '../../lib/index.js';
import { appLikeOurs, fakeBundles } from '../support/synthesized.js';

const LIMIT = 1_000_000;
const ENV = { account: '123456789012', region: 'eu-west-1' };
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

const synthesize = (fill: (stack: Stack) => void, props: StackProps = {}) => {
  const app = appLikeOurs();
  app.node.setContext(`availability-zones:account=${ENV.account}:region=${ENV.region}`, ZONES);
  fill(new Stack(app, 'Shop', { env: ENV, ...props }));
  const { templateFullPath, template, messages } = app.synth().getStackByName('Shop');
  const text = readFileSync(templateFullPath, 'utf8');
  return {
    template,
    bytes: Buffer.byteLength(text),
    isIndented: text.includes('\n'),
    warnings: messages.filter(({ entry }) => String(entry.data).includes('Template size')),
  };
};

/** `count` control planes, and `padding` bytes in place of the user's resources. */
const planes = (count: number, padding: number) => (stack: Stack) => {
  for (let n = 0; n < count; n++) new ControlPlane(stack, `Plane${n}`, { bundles: fakeBundles() });
  stack.addMetadata('Padding', 'x'.repeat(padding));
};

describe('the template of a stack with a control plane', () => {
  it('fits with two swarms that each have workers, published ports and a control plane', () => {
    const { bytes } = synthesize((stack) => {
      for (const id of ['first', 'second'])
        new SwarmCluster(stack, id, {
          controlPlane: { bundles: fakeBundles() },
          workers: { web: { size: 4 }, batch: { size: 2, spot: true } },
          publish: [80, 443],
        });
    });
    expect(bytes).toBeLessThan(LIMIT);
  });

  it('loses only its indentation, and only where the CDK would warn of its size', () => {
    const usual = synthesize(planes(1, 0));
    const paddedTo = (bytes: number) => synthesize(planes(1, bytes - usual.bytes));
    expect(paddedTo(790_000)).toMatchObject({ isIndented: true, warnings: [] });
    expect(paddedTo(800_001)).toMatchObject({ isIndented: false, warnings: [] });
    const full = paddedTo(LIMIT + 20_000);
    expect(full.bytes).toBeLessThan(LIMIT);
    expect(full.template.Resources).toEqual(usual.template.Resources);
  });

  it('fails at synth if two control planes do not fit even without indentation, and says how to share one', () => {
    const room = LIMIT - synthesize(planes(2, 0), { suppressTemplateIndentation: true }).bytes;
    expect(synthesize(planes(2, room)).bytes).toBe(LIMIT);
    expect(() => synthesize(planes(2, room + 1_000))).toThrow(
      /has 1000\d{3} bytes with its 2 control planes .*controlPlane: first\.controlPlane/,
    );
  });

  it("does not hide a construct's own error if it cannot be rendered", () => {
    const fill = (stack: Stack) => {
      planes(1, 0)(stack);
      const missing = Lazy.any({ produce: () => undefined });
      new CfnTopicPolicy(stack, 'Policy', { policyDocument: missing, topics: ['a'] }).node.addValidation({
        validate: () => ['add a statement'],
      });
    };
    expect(() => synthesize(fill)).toThrow('add a statement');
  });
});
