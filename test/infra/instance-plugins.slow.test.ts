import { Stack } from 'aws-cdk-lib';
import { AccountRootPrincipal, Role } from 'aws-cdk-lib/aws-iam';
import { Code, type IFunction, Function as LambdaFunction, Runtime, Version } from 'aws-cdk-lib/aws-lambda';
import { describe, expect, it } from 'vitest';
import { ENVIRONMENT_VARIABLES, FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { isInvokedThroughReadOnlyAlias } from '../../lib/core/spec/instance-rpc.js';
import { ControlPlane, Group } from '../../lib/index.js';
import { instancePluginAliases } from '../../lib/infra/instance-plugins.js';
import { appLikeOurs, fakeBundles, synthesized, synthesizedFrom } from '../support/synthesized.js';

const ARN = 'arn:aws:lambda:eu-west-1:000000000000:function:metal';

const ownFunction = (stack: Stack) =>
  new LambdaFunction(stack, 'Metal', {
    code: Code.fromInline('//'),
    handler: 'index.handler',
    runtime: Runtime.NODEJS_22_X,
  });

describe('instancePlugins', () => {
  it('lets only reconcile invoke the write alias, and gives teams only what their grant names', () => {
    const stack = new Stack(appLikeOurs(), 'Shop');
    const instancePlugins = { 'acme/metal': ownFunction(stack) };
    const controlPlane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles(), instancePlugins });
    const role = new Role(stack, 'Lab', { assumedBy: new AccountRootPrincipal() });
    controlPlane.grantCommit(role, { groups: ['lab-*'], instancePlugins: ['acme/metal'] });
    expect(() =>
      controlPlane.grantCommit(role, { groups: ['web'], instancePlugins: ['acme/other'] }),
    ).toThrow('team "web" names the instance plugin "acme/other": add it to instancePlugins');
    const Instance = { Plugin: 'acme/metal', Properties: { Image: 'v1' } };
    const properties = { Allocation: { Size: 1 }, Instance, Flavor: { Plugin: 'vanilla' } };
    new Group(stack, 'lab-1', { controlPlane, properties });
    const { environmentOf, policiesOf } = synthesizedFrom(stack, controlPlane);

    const aliases = FUNCTION_NAMES.map((name) => {
      const arns = Object.values<string>(
        JSON.parse(environmentOf(name)[ENVIRONMENT_VARIABLES.instancePlugins] ?? '{}'),
      );
      const granted = policiesOf(name).filter(({ sid }) => sid === 'InstancePlugins');
      expect(granted.flatMap(({ resources }) => resources)).toEqual(arns);
      return [name, arns.map((arn) => [arn.split('-').at(-1), isInvokedThroughReadOnlyAlias(arn)])];
    });
    const reads = [['reads', true]];
    expect(Object.fromEntries(aliases)).toEqual({
      reconcile: [['acts', false]],
      ...{ 'group-api': reads, 'config-uploaded': reads, sweep: reads, 'check-health': reads },
      ...{ 'instance-changed': [], 'start-rollout': [] },
    });
    expect(
      JSON.parse(environmentOf('group-api')[ENVIRONMENT_VARIABLES.teams] ?? '').lab.instancePlugins,
    ).toEqual(['acme/metal']);
  });

  it('adds nothing to the template when it is not set', () => {
    expect(JSON.stringify(synthesized().template)).not.toMatch(/InstancePlugin|INSTANCE_PLUGINS/);
  });

  it.each<[string, (stack: Stack) => IFunction, string]>([
    ['an imported function', (stack) => LambdaFunction.fromFunctionArn(stack, 'Metal', ARN), '$LATEST'],
    ['a version', (stack) => Version.fromVersionArn(stack, 'Metal', `${ARN}:7`), '7'],
  ])('points both aliases of %s at its version', (_, made, FunctionVersion) => {
    const app = appLikeOurs();
    const stack = new Stack(app, 'Shop');
    instancePluginAliases(stack, { 'acme/metal': made(stack) });
    const resources = Object.values<{ Properties: object }>(
      app.synth().getStackByName('Shop').template.Resources,
    );
    expect(resources.map(({ Properties }) => Properties)).toEqual(
      ['reads', 'acts'].map((role) => ({
        FunctionName: 'metal',
        FunctionVersion,
        Name: expect.stringMatching(new RegExp(`^holdfast-[0-9a-f]{8}-${role}$`)),
      })),
    );
  });

  it.each([
    ['aws/ec2-instance', ARN, 'cannot name an instance plugin'],
    ['instance-docker', ARN, 'is the name of a plugin of holdfast up'],
    ['acme/metal', `${ARN}:live`, 'import the function without a qualifier'],
  ])('refuses %s at %s', (name, arn, message) => {
    const stack = new Stack(appLikeOurs(), 'Shop');
    const plugins = { [name]: LambdaFunction.fromFunctionArn(stack, 'Metal', arn) };
    expect(() => instancePluginAliases(stack, plugins)).toThrow(message);
  });
});
