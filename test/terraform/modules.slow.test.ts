import { readFileSync } from 'node:fs';
import { Stack } from 'aws-cdk-lib';
import { Role } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { beforeAll, describe, expect, it } from 'vitest';
import { TemplateStack } from '../../bin/build/template-stack.js';
import { GROUP_ID_PATTERN } from '../../lib/core/base/ids.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import type { ControlPlaneProps } from '../../lib/infra/control-plane-props.js';
import {
  type CloudFormationTemplate,
  TemplateValueResolver,
} from '../../lib/local/account/template-values.js';
import { environmentBytes } from '../support/deployed-names.js';
import { appLikeOurs, fakeBundles, PLACE } from '../support/synthesized.js';

interface Parameter {
  readonly Type: string;
  readonly Default: string;
  readonly AllowedPattern?: string;
}

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const snakeCase = (name: string) => name.replace(/\B[A-Z]/g, '_$&').toLowerCase();
const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((it) => it.slice(1));

let template: CloudFormationTemplate & { readonly Parameters: Readonly<Record<string, Parameter>> };
beforeAll(() => {
  const app = appLikeOurs();
  new TemplateStack(app, 'Holdfast', { bundles: fakeBundles() });
  template = app.synth().getStackByName('Holdfast').template;
});

/** Every permission of every role, one on each line. `given` replaces the defaults of parameters. */
function permissions(
  of: CloudFormationTemplate,
  given: Readonly<Record<string, string | readonly string[]>> = {},
): string[] {
  const values = new TemplateValueResolver(of, { ...PLACE, parameters: Object(given) });
  const holds = (condition: unknown): boolean => {
    const { 'Fn::Not': not, 'Fn::Equals': sides } = Object(condition);
    return not ? !holds(not[0]) : values.resolve(sides[0]) === values.resolve(sides[1]);
  };
  const lines = Object.entries(of.Resources).flatMap(([id, { Type, Condition, Properties }]) => {
    if (!Type.startsWith('AWS::IAM::')) return [];
    if (Condition !== undefined && !holds(Object(of).Conditions[String(Condition)])) return [];
    const { Roles = [id], Policies = [], ManagedPolicyArns = [] } = Object(Properties);
    const policies = [
      ...Policies,
      ...ManagedPolicyArns.map((it: { Ref: string }) => of.Resources[it.Ref]?.Properties),
      ...(Properties?.Roles ? [Properties] : []),
    ];
    return policies
      .flatMap((it) => Object(values.resolve(it.PolicyDocument?.Statement ?? [])))
      .flatMap(({ Effect, Action, Resource, Condition = {} }) =>
        [Action]
          .flat()
          .flatMap((action) =>
            [Resource].flat().map((arn) => `${Effect} ${action} ${arn} ${JSON.stringify(Condition)}`),
          ),
      )
      .flatMap((line) => Roles.map((role: unknown) => `${values.text(role)} ${line}`));
  });
  return [...new Set<string>(lines)].sort();
}

const constructPermissions = (props: (stack: Stack) => ControlPlaneProps): string[] => {
  const app = appLikeOurs();
  const stack = new Stack(app, 'Holdfast');
  new ControlPlane(stack, 'ControlPlane', { name: 'Stack', bundles: fakeBundles(), ...props(stack) });
  return permissions(app.synth().getStackByName('Holdfast').template);
};

describe('the plain template', () => {
  const here = `${PLACE.region}:${PLACE.account}`;
  const two = (prefix: string) => [`${prefix}a`, `${prefix}b`];
  const lists = {
    NodeRoleArns: two(`arn:aws:iam::${PLACE.account}:role/`),
    VolumeKeyArns: two(`arn:aws:kms:${here}:key/`),
    ScalingQueueArns: two(`arn:aws:sqs:${here}:`),
    HookFunctionArns: two(`arn:aws:lambda:${here}:function:`),
    NetworkInterfaceIds: two('eni-0'),
    ImageParameterArns: two(`arn:aws:ssm:${here}:parameter/images/`),
  };
  const defaults = () =>
    Object.fromEntries(
      Object.keys(lists).map((name) => [name, template.Parameters[name]?.Default.split(',') ?? []]),
    );
  const isOfOlderRole = (line: string) => !line.startsWith('ControlPlaneGroupResourceRole');

  it('grants by default what the construct grants by default', () => {
    expect(permissions(template, defaults()).filter(isOfOlderRole)).toEqual(constructPermissions(() => ({})));
  });

  it('grants with each parameter what the construct grants with that option', () => {
    const expected = constructPermissions((stack) => ({
      nodeRoles: lists.NodeRoleArns.map((arn) => Role.fromRoleArn(stack, arn, arn)),
      volumeKeys: lists.VolumeKeyArns.map((arn) => Key.fromKeyArn(stack, arn, arn)),
      scalingQueues: lists.ScalingQueueArns,
      hookFunctions: lists.HookFunctionArns,
      networkInterfaces: lists.NetworkInterfaceIds,
      imageParameters: two('/images/'),
    }));
    const granted = permissions(template, lists).filter(isOfOlderRole);
    expect(granted.map((it) => it.replace('arn:*:ec2:*:*', `arn:aws:ec2:${here}`)).sort()).toEqual(expected);
  });

  it.each(Object.entries(lists))('accepts valid values of %s, and refuses a name', (name, values) => {
    const pattern = new RegExp(template.Parameters[name]?.AllowedPattern ?? '');
    expect([...values, '', 'web'].filter((it) => !pattern.test(it))).toEqual(['web']);
  });

  it('sizes the functions that commit by a parameter, whose change publishes a new version for the aliases', () => {
    const sized = Object.entries(template.Resources).filter(([, it]) =>
      JSON.stringify(it).includes('{"Ref":"CommitMemorySize"}'),
    );
    expect(
      sized
        .map(([id]) => /^ControlPlane(\w+?)HandlerFunction(CurrentVersion)?/.exec(id)?.slice(1).join(''))
        .sort(),
    ).toEqual(['ConfigUploaded', 'GroupApi', 'GroupApiCurrentVersion']);
  });

  it("fits Lambda's environment under the longest name of a stack", () => {
    expect(environmentBytes(template, 's'.repeat(128), 'ap-southeast-1')).toBeLessThanOrEqual(4096);
  });

  it('lets the group function destroy only with AllowDestroy', () => {
    const aliases = (given: object) =>
      permissions(template, { ...defaults(), ...given }).flatMap(
        (it) => /^ControlPlaneGroupResourceRole.*:function:ControlPlaneGroupApi\w+(\S*)/.exec(it)?.[1] ?? [],
      );
    expect(aliases({})).toEqual([':commit', ':read']);
    expect(aliases({ AllowDestroy: 'true' })).toEqual([':commit', ':destroy', ':read']);
  });

  it("sets the boundary on every role, and stays within IAM's ten managed policies for each", () => {
    const ofType = (type: string) => Object.entries(template.Resources).filter(([, it]) => it.Type === type);
    for (const [id, { Properties }] of ofType('AWS::IAM::Role')) {
      expect(Properties?.PermissionsBoundary, id).toEqual({
        'Fn::If': ['HasPermissionsBoundaryArn', { Ref: 'PermissionsBoundaryArn' }, { Ref: 'AWS::NoValue' }],
      });
      const attached = ofType('AWS::IAM::ManagedPolicy').filter(([, it]) =>
        JSON.stringify(it.Properties?.Roles ?? []).includes(id),
      );
      expect([Properties?.ManagedPolicyArns ?? [], attached].flat().length, id).toBeLessThanOrEqual(10);
    }
  });
});

describe('the Terraform modules', () => {
  const variablesOf = (module: string): Record<string, string> =>
    Object.fromEntries(matches(read(`terraform/${module}/variables.tf`), /^variable "(\w+)" \{(.*?)^\}/gms));

  it('pass one variable to each parameter of the template, and the manual lists them', () => {
    const names = ['Bucket', ...Object.keys(template.Parameters)];
    const passed = matches(read('terraform/control-plane/main.tf'), /^ {4}([A-Z]\w+) += .*var\.(\w+)/gm);
    expect(passed.sort()).toEqual(names.map((name) => [name, snakeCase(name)]).sort());
    expect(Object.keys(variablesOf('control-plane')).sort()).toEqual(
      [...names.map(snakeCase), 'name', 'tags'].sort(),
    );
    for (const name of names.slice(1))
      expect(read('docs/start/terraform.md')).toContain(`| \`${snakeCase(name)}\` | \`${name}\` |`);
  });

  it("have the parameters' defaults and patterns", () => {
    for (const [name, { Type, Default, AllowedPattern = '' }] of Object.entries<Parameter>(
      template.Parameters,
    )) {
      const variable = variablesOf('control-plane')[snakeCase(name)] ?? '';
      const value = JSON.parse(/default += (.*)/.exec(variable)?.[1] ?? '');
      expect([String(value), Array.isArray(value)], name).toEqual([Default, Type === 'CommaDelimitedList']);
      if (Array.isArray(value)) expect(variable).toContain(AllowedPattern.replace(/\?(?=\$$)/, ''));
    }
  });

  it('read only outputs that the template has', () => {
    const used = matches(read('terraform/control-plane/outputs.tf'), /outputs\["(\w+)"\]/g).flat();
    expect(used).toContain('GroupServiceToken');
    expect(Object.keys(template.Outputs ?? {})).toEqual(expect.arrayContaining(used));
  });

  it('accept the IDs that the control plane accepts', () => {
    expect(variablesOf('group').id).toContain(GROUP_ID_PATTERN.source);
  });
});
