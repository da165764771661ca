import { App, Stack } from 'aws-cdk-lib';
import { Match, Template } from 'aws-cdk-lib/assertions';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { beforeAll, describe, expect, it } from 'vitest';
import { awsRuntime } from '../../lambdas/runtime.js';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { ControlPlane, Group, type Signers } from '../../lib/index.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { sshOwner } from '../support/ssh-keys.js';
import { fakeBundles, synthesizedFrom } from '../support/synthesized.js';
import { testFolder } from '../support/test-folder.js';

let keys: readonly string[];
beforeAll(() => {
  const folder = testFolder();
  keys = ['ada', 'bob'].map((name) => sshOwner(folder, name).line);
});

const shop = (more: (stack: Stack) => Partial<Signers> | undefined = () => ({}), chatTopic = false) => {
  const stack = new Stack(new App(), 'Shop');
  const given = more(stack);
  const signers = given && { threshold: 2, keys, ...given };
  const plane = new ControlPlane(stack, 'Plane', {
    bundles: fakeBundles(),
    chatTopic,
    ...(signers ? { signers } : {}),
  });
  return { stack, plane };
};

const role = (stack: Stack, id: string) =>
  new Role(stack, id, { assumedBy: new ServicePrincipal('ecs.amazonaws.com') });

/** The names of aliases that policies let somebody invoke. */
const invoked = (template: Template): readonly string[] => {
  const aliases = template.findResources('AWS::Lambda::Alias');
  return Object.values(template.findResources('AWS::IAM::Policy'))
    .flatMap(({ Properties }) => Properties.PolicyDocument.Statement)
    .filter(({ Action }) => Action === 'lambda:InvokeFunction')
    .flatMap(({ Resource }) => [Resource].flat().map(({ Ref }) => aliases[Ref]?.Properties.Name))
    .filter((name) => name !== undefined);
};

describe('signers', () => {
  it('are passed only to the functions that commit, and to the sweep', () => {
    const { stack, plane } = shop();
    const { environmentOf } = synthesizedFrom(stack, plane);
    const runtimes = FUNCTION_NAMES.map((name) => ({
      name,
      ...awsRuntime({ ...environmentOf(name), AWS_REGION: 'eu-west-1' }),
    }));
    expect(runtimes.filter(({ signers }) => signers).map(({ name }) => name)).toEqual([
      'group-api',
      'config-uploaded',
      'sweep',
    ]);
    expect(runtimes[0]?.signers).toMatchObject({ threshold: 2, keys: [{ name: 'ada' }, { name: 'bob' }] });
  });

  it('change nothing in a template without them', () => {
    const text = JSON.stringify(Template.fromStack(shop(() => undefined, true).stack).toJSON());
    for (const word of ['HOLDFAST_SIGNERS', 's3:GetObject"', /emergency\b/, '"template"'])
      expect(text).not.toMatch(word);
  });

  it.each([
    [{ threshold: 3 }, 'signers.threshold: is 3, and there are 2 keys'],
    [{ threshold: 1, keys: ['ssh-rsa AAAA ada'] }, 'signers.keys.0: "ssh-rsa AAAA ada…" is an RSA key'],
  ])('fail the synth when they are %j', (given, words) => {
    expect(() => shop(() => given)).toThrow(words);
  });

  it('fail the synth when they exceed the size of a Lambda environment', () => {
    const folder = testFolder();
    const many = Array.from({ length: 36 }, (_, index) => sshOwner(folder, `k${index}`).line);
    expect(() => Template.fromStack(shop(() => ({ keys: many })).stack)).toThrow(
      /HOLDFAST_SIGNERS has 3\d{3}: name fewer signers/,
    );
  });
});

describe('a group that a template declares', () => {
  const properties = cattle('x', 1).Properties as never;

  it('is committed by an alias of its own, which nobody else may invoke', () => {
    const { stack, plane } = shop();
    plane.grantCommit(role(stack, 'Committer'));
    plane.grantDestroy(role(stack, 'Destroyer'));
    expect(invoked(Template.fromStack(stack))).toEqual(['read', 'commit', 'read', 'commit', 'destroy']);
    const declared = shop();
    new Group(declared.stack, 'web', { controlPlane: declared.plane, properties });
    const template = Template.fromStack(declared.stack);
    expect(invoked(template)).toEqual(['read', 'template']);
    template.hasResourceProperties('AWS::Lambda::Function', {
      Environment: { Variables: { HOLDFAST_COMMIT_ALIAS: 'template' } },
    });
  });

  it('is still limited to its team', () => {
    const { stack, plane } = shop();
    new Group(stack, 'web-front', { controlPlane: plane, properties, team: { groups: ['web-*'] } });
    const template = Template.fromStack(stack);
    expect(invoked(template)).toEqual(['read', 'template-web']);
    template.hasResourceProperties('AWS::Lambda::Function', {
      Environment: { Variables: { HOLDFAST_COMMIT_ALIAS: 'template-web' } },
    });
  });
});

it('lets one role declare an emergency, and notifies every topic', () => {
  const { stack, plane } = shop((it) => ({ emergencyRole: role(it, 'OnCall') }), true);
  const template = Template.fromStack(stack);
  expect(invoked(template)).toEqual(['read', 'commit', 'emergency']);
  const rules = template.findResources('AWS::Events::Rule', {
    Properties: {
      EventPattern: { 'detail-type': ['emergency.declared'], detail: { stack: [plane.stackTag] } },
      Targets: Match.anyValue(),
    },
  });
  expect(JSON.stringify(rules)).toContain('freeze --reason REASON');
  const topics = Object.values(rules).map(({ Properties }) => Properties.Targets[0].Arn.Ref);
  expect(topics.sort()).toEqual([expect.stringContaining('ChatTopic'), expect.stringMatching(/^PlaneTopic/)]);
});
