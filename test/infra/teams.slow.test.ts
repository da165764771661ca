import { App, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { describe, expect, it } from 'vitest';
import { awsRuntime } from '../../lambdas/runtime.js';
import { ControlPlane, Group, NodeRole, type Team } from '../../lib/index.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { fakeBundles, synthesizedFrom } from '../support/synthesized.js';

const shop = () => {
  const stack = new Stack(new App(), 'Shop');
  const web = new NodeRole(stack, 'WebNodes');
  const plane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles(), nodeRoles: [web.role] });
  const role = (id: string) => new Role(stack, id, { assumedBy: new ServicePrincipal('ecs.amazonaws.com') });
  return { stack, web, plane, role };
};

describe('grantCommit to a team', () => {
  it("grants only the team's own write alias, and passes its limits to the functions", () => {
    const { stack, web, plane, role } = shop();
    plane.grantCommit(role('Web'), { groups: ['web-*'], nodeRoles: [web.role] });
    plane.grantCommit(role('MoreWeb'), { groups: ['web-*'], nodeRoles: [web] });
    plane.grantCommit(role('Batch'), {
      name: 'night',
      groups: ['batch'],
      clusters: ['jobs'],
      snapshots: ['snap-0abc'],
      folder: 'night',
    });
    const made = synthesizedFrom(stack, plane);
    const template = Template.fromStack(stack);
    const aliases = template.findResources('AWS::Lambda::Alias');
    const named = (id: string) => aliases[id]?.Properties.Name;
    const invoked = Object.values(template.findResources('AWS::IAM::Policy'))
      .flatMap(({ Properties }) => Properties.PolicyDocument.Statement)
      .filter(({ Action }) => Action === 'lambda:InvokeFunction')
      .map(({ Resource }) => [Resource].flat().map(({ Ref }) => named(Ref)));
    expect(invoked).toEqual([
      ['read', 'team-web'],
      ['read', 'team-web'],
      ['read', 'team-night'],
    ]);
    const profile = (name: string) => expect.stringMatching(new RegExp(`^${name}`));
    for (const name of ['group-api', 'config-uploaded'] as const) {
      const { teams } = awsRuntime({ ...made.environmentOf(name), AWS_REGION: 'eu-west-1' });
      expect(teams).toEqual([
        { name: 'web', groups: ['web-*'], clusters: ['web-*'], profiles: [profile('WebNodes')] },
        {
          name: 'night',
          groups: ['batch'],
          clusters: ['jobs'],
          snapshots: ['snap-0abc'],
          profiles: [profile('PlaneNodes')],
          folder: 'night',
        },
      ]);
    }
    expect(template.findOutputs('PlaneGroupApiTeams')).toMatchObject({
      PlaneGroupApiTeams: { Value: 'web night' },
    });
  });

  it('lets the team upload to its folder, and read the results', () => {
    const { stack, plane, role } = shop();
    plane.grantCommit(role('Batch'), { groups: ['batch'], folder: 'night' });
    const statements = Object.values(Template.fromStack(stack).findResources('AWS::IAM::Policy')).flatMap(
      ({ Properties }) => Properties.PolicyDocument.Statement,
    );
    const objects = (action: string) =>
      statements
        .filter(({ Action }) => [Action].flat().some((it: string) => it.startsWith(action)))
        .flatMap(({ Resource }) => [Resource].flat())
        .flatMap((it) => it['Fn::Join']?.[1].slice(1) ?? []);
    expect(objects('s3:PutObject')).toEqual(['/groups/night/*', '/proposed/night/*']);
    expect(objects('s3:GetObject')).toEqual(['/results/groups/night/*', '/results/proposed/night/*']);
  });

  it.each([
    [{ groups: [] }, 'has no groups'],
    [{ groups: ['web'], nodeRoles: [] }, 'has no nodeRoles'],
    [{ groups: ['*'] }, 'cannot name a team'],
    [{ groups: ['web/*'] }, 'names no group'],
    [{ groups: ['web'], snapshots: ['vol-1'] }, 'names no snapshot'],
    [{ groups: ['web'], folder: 'a/b' }, 'cannot be the folder'],
    [{ name: 'taken', groups: ['web'] }, 'called "taken"'],
    [{ name: 'other', groups: ['web'], folder: 'taken' }, 'already belongs to team "taken"'],
  ])('refuses %j', (team, words) => {
    const { plane, role } = shop();
    plane.grantCommit(role('First'), { name: 'taken', groups: ['batch'], folder: 'taken' });
    expect(() => plane.grantCommit(role('Second'), team)).toThrow(words);
  });

  it('refuses more teams than the environment of a function holds', () => {
    const { plane, role } = shop();
    const all = Array.from({ length: 30 }, (_, index) => `team-${index}`);
    for (const name of all) plane.grantCommit(role(name), { groups: [`${name}-*`] });
    expect(() => Template.fromStack(Stack.of(plane))).toThrow(
      /HOLDFAST_TEAMS has \d+: let teams share a grant/,
    );
  });

  it('requires the instance profile of a role that NodeRole did not create', () => {
    const { plane, role } = shop();
    expect(() => plane.grantCommit(role('Web'), { groups: ['web'], nodeRoles: [role('Nodes')] })).toThrow(
      'the instance profile of role Shop/Nodes is not known',
    );
  });
});

describe('a group that a template declares as a team', () => {
  const properties = cattle('x', 1).Properties as never;
  const team: Team = { groups: ['web-*'] };

  it("is committed by the team's alias, with no right to commit others", () => {
    const { stack, plane } = shop();
    new Group(stack, 'web-front', { controlPlane: plane, properties, team });
    const template = Template.fromStack(stack);
    template.hasResourceProperties('AWS::Lambda::Function', {
      Environment: { Variables: { HOLDFAST_COMMIT_ALIAS: 'team-web' } },
    });
    const invoked = JSON.stringify(template.findResources('AWS::IAM::Policy'));
    expect(invoked).not.toContain('GroupApicommit');
    expect(invoked).toContain('GroupApiteamweb');
  });

  it('must belong to the team, and may not be destroyed with the stack', () => {
    const { stack, plane } = shop();
    const group = new Group(stack, 'payments', {
      controlPlane: plane,
      properties,
      team,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    expect(group.node.validate()).toEqual([
      'groups.payments: is not a group of team "web", whose groups are web-*',
      'groups.payments: team "web" may destroy no group: leave out removalPolicy, or use RETAIN',
    ]);
  });
});
