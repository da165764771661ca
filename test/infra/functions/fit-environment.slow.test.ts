import { CfnParameter, NestedStack, Stack } from 'aws-cdk-lib';
import { Annotations, Match, Template } from 'aws-cdk-lib/assertions';
import { Key } from 'aws-cdk-lib/aws-kms';
import { Code, Function as LambdaFunction, Runtime } from 'aws-cdk-lib/aws-lambda';
import { describe, expect, it } from 'vitest';
import { deployedDocumentName } from '../../../lib/aws/ssm-node-shell.js';
import { unpackDocumentNames } from '../../../lib/core/document-names.js';
import { nodeDocuments } from '../../../lib/flavors/index.js';
import { ControlPlane } from '../../../lib/infra/control-plane.js';
import { deployedValues, environmentBytes } from '../../support/deployed-names.js';
import { appLikeOurs, fakeBundles, logicalIdOf, PLACE } from '../../support/synthesized.js';

/** A control plane in a nested stack, whose function reconcile has one more variable. */
function nested(padding: string) {
  const stack = new NestedStack(new Stack(appLikeOurs(), 'Production', { env: PLACE }), 'Holdfast');
  const plugin = new LambdaFunction(stack, 'Plugin', {
    runtime: Runtime.NODEJS_24_X,
    handler: 'index.handler',
    code: Code.fromInline('//'),
  });
  const plane = new ControlPlane(stack, 'Holdfast', {
    bundles: fakeBundles(),
    secretsEncryptionKey: new Key(stack, 'Key'),
    instancePlugins: { 'acme/vm': plugin },
  });
  plane.functions.reconcile.addEnvironment('PADDING', padding);
  const template = Object(Template.fromStack(stack).toJSON());
  const name = `Production-${logicalIdOf(stack.nestedStackResource ?? stack)}-ABCDEFGHIJKL`;
  return { plane, template, name, bytes: environmentBytes(template, name) };
}

describe("a function's environment", () => {
  it('is accepted in a nested stack up to the last byte, and refused with one more', () => {
    const free = 4096 - nested('').bytes;
    expect(nested('x'.repeat(free)).bytes).toBe(4096);
    expect(() => nested('x'.repeat(free + 1))).toThrow(
      /function reconcile has 4097 bytes, and Lambda allows 4096. HOLDFAST_DOCUMENTS has \d+: shorten the stack's name/,
    );
  });

  it('names every document in the short form', () => {
    const { plane, template, name } = nested('');
    const { Variables } = template.Resources[logicalIdOf(plane.functions.reconcile)].Properties.Environment;
    expect(deployedValues(template, name).text(Variables.HOLDFAST_DOCUMENTS)).not.toContain('{');
    const names = unpackDocumentNames(deployedValues(template, 'S').text(Variables.HOLDFAST_DOCUMENTS));
    const plain = (text: string) => text.toLowerCase().replaceAll('-', '');
    for (const it of nodeDocuments)
      expect(plain(deployedDocumentName(names, it.name))).toMatch(new RegExp(`holdfast.+${plain(it.name)}`));
  });

  it('gets a warning if only the deployment knows whether it fits', () => {
    const stack = new Stack(appLikeOurs(), 'Shop');
    const { sweep } = new ControlPlane(stack, 'Holdfast', { bundles: fakeBundles() }).functions;
    sweep.addEnvironment('GIVEN', new CfnParameter(stack, 'Given').valueAsString.repeat(30));
    const found = Annotations.fromStack(stack).findWarning(
      '*',
      Match.stringLikeRegexp('depends on the deployment'),
    );
    expect(found.map(({ id }) => id)).toEqual([`/${sweep.node.path}`]);
  });
});
