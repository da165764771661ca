import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ApiMethod, ApiParams, SpecDocument } from '../../lib/app/api-types.js';
import { completed } from '../support/completed.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const profile = (name: string): string => `arn:aws:iam::123456789012:instance-profile/teams/${name}`;
const as = (name: string) => ({ run: { IamInstanceProfile: { Name: name } } });
const refused = (words: string) =>
  expect.stringMatching(new RegExp(`"NotAllowed".*${words}|${words}.*"NotAllowed"`));

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane({
    strict: false,
    instanceProfile: profile('shared'),
    teams: {
      web: { groups: ['web-*', 'cache'], clusters: ['web-*'], profiles: ['web'], folder: 'web' },
    },
  });
  await plane.api('Group.CommitGroup', { Spec: cattle('payments', 1, as('payments')) });
  await plane.api('Group.CommitGroup', { Spec: cattle('web-old', 1, as('payments')) });
});
afterAll(() => plane.stop());

const byTeam = <M extends ApiMethod>(method: M, params: ApiParams<M>) =>
  plane.apiBy('team-web', method, params).catch((error: Error) => error.message);

describe('a team that calls through its alias', () => {
  it('commits its own groups with its own role, by name or by ARN', async () => {
    expect(await byTeam('Group.CommitGroup', { Spec: cattle('web-front', 1, as('web')) })).toMatchObject({
      Changed: true,
    });
    const byArn = { run: { IamInstanceProfile: { Arn: profile('web') } } };
    expect(await byTeam('Group.CommitGroup', { Spec: cattle('cache', 1, byArn) })).toMatchObject({
      Changed: true,
    });
  });

  it.each([
    ["another team's role by its name", as('payments'), 'payments'],
    [
      "another team's role by its ARN",
      { run: { IamInstanceProfile: { Arn: profile('payments') } } },
      'payments',
    ],
    ["the control plane's own, which a spec gets that names none", {}, 'shared'],
    [
      'what only a launch template knows',
      { run: { LaunchTemplate: { LaunchTemplateId: 'lt-1' } } },
      'launch template',
    ],
    [
      "another team's cluster",
      { ...as('web'), plugin: 'swarm/worker', flavor: { Cluster: 'payments' } },
      'join cluster',
    ],
  ])('may not launch with %s', async (_, more, words) => {
    expect(await byTeam('Group.CommitGroup', { Spec: cattle('web-evil', 1, more) })).toEqual(refused(words));
  });

  it.each([
    ['Group.CommitGroup', { Spec: cattle('payments', 2, as('web')) }],
    ['Group.CommitGroups', { Specs: [cattle('web-a', 1, as('web')), cattle('payments', 2, as('web'))] }],
    ['Group.Update', { Spec: cattle('payments', 2, as('web')) }],
    ['Group.Watch', { ID: 'payments' }],
    ['Group.Watch', { Spec: cattle('payments', 2, as('web')) }],
    ['Group.Unwatch', { ID: 'payments' }],
    ['Group.FreeGroup', { ID: 'payments' }],
    ['Group.SetSize', { ID: 'payments', Size: 0 }],
    ['Group.StopUpdate', { ID: 'payments' }],
    ['Group.Resume', { ID: 'payments' }],
    ['Group.Rollback', { ID: 'payments' }],
    ['Group.Restart', { ID: 'payments' }],
    ['Group.Freeze', { ID: 'payments', Reason: 'no' }],
    ['Group.Thaw', { ID: 'payments' }],
    ['Group.OverrideBreaker', { ID: 'payments', For: '1h' }],
    ['Group.SetInstanceHealth', { ID: 'payments', Instance: 'i-1', HealthStatus: 'Healthy' }],
    ['Group.SetAside', { ID: 'payments', Instance: 'i-1', As: 'protected', Reason: 'mine' }],
    ['Group.TakeBack', { ID: 'payments', Instance: 'i-1', As: 'protected' }],
    ['Flavor.RotateTokens', { ID: 'payments' }],
    ['Instance.Provision', { Properties: {}, Tags: { 'infrakit.group': 'payments' } }],
  ] as const)('may not call %s for a group outside its grant', async (method, params) => {
    const before = await plane.api('Group.DescribeGroup', { ID: 'payments' });
    expect(await byTeam(method, params as never)).toEqual(refused('change group ..payments..'));
    expect(await plane.api('Group.DescribeGroup', { ID: 'payments' })).toEqual(before);
  });

  it('may not freeze the fleet, destroy a group, or launch a single instance with another role', async () => {
    expect(await byTeam('Group.Freeze', { Reason: 'no' })).toEqual(refused('whole fleet'));
    expect(await byTeam('Group.Thaw', {})).toEqual(refused('whole fleet'));
    expect(await byTeam('Group.Destroy', { ID: 'web-front' })).toEqual(refused('destroy nothing'));
    const Properties = Object(cattle('x', 1, as('payments')).Properties).Instance.Properties;
    const Tags = { 'infrakit.group': 'web-spare' };
    expect(await byTeam('Instance.Provision', { Properties, Tags })).toEqual(refused('instance profile'));
    const own = Object(cattle('x', 1, as('web')).Properties).Instance.Properties;
    expect(await byTeam('Instance.Provision', { Properties: own, Tags })).toMatchObject({ ID: /^i-/ });
  });

  it('can scale its own group that has another role, but cannot change what runs there', async () => {
    expect(await byTeam('Group.SetSize', { ID: 'web-old', Size: 2 })).toMatchObject({ Changed: true });
    const evil = cattle('web-old', 2, { run: { ...as('payments').run, UserData: '#!/bin/sh\nsteal' } });
    expect(await byTeam('Group.CommitGroup', { Spec: evil })).toEqual(refused('instance profile'));
  });

  it('reads everything', async () => {
    expect(await byTeam('Group.Size', { ID: 'payments' })).toEqual({ ID: 'payments', Size: 1 });
  });
});

describe("a file in a team's folder", () => {
  const upload = async (key: string, spec: SpecDocument): Promise<unknown> => {
    const { s3 } = plane.cloud.clients('user');
    const Body = JSON.stringify({ groups: { [spec.ID]: { Properties: spec.Properties } } });
    await completed(plane.clock, () =>
      s3.send(new PutObjectCommand({ Bucket: 'holdfast-config', Key: key, Body })),
    );
    const read = () =>
      completed(plane.clock, () =>
        s3.send(new GetObjectCommand({ Bucket: 'holdfast-config', Key: `results/${key}` })).then(
          async ({ Body: found }) => JSON.parse((await found?.transformToString()) ?? '{}'),
          () => undefined,
        ),
      );
    await plane.until(key, async () => (await read()) !== undefined);
    return read();
  };

  it.each(['groups', 'proposed'])("is limited to the team's permissions under %s/", async (prefix) => {
    expect(await upload(`${prefix}/web/a.json`, cattle('payments', 3, as('web')))).toMatchObject({
      outcome: 'refused',
      issues: [expect.stringContaining('may not change group "payments"')],
    });
    expect(await upload(`${prefix}/web/b.json`, cattle('web-b', 3, as('payments')))).toMatchObject({
      outcome: 'refused',
    });
    expect(await upload(`${prefix}/web/c.json`, cattle('web-c', 1, as('web')))).toMatchObject({
      outcome: prefix === 'groups' ? 'committed' : 'proposed',
    });
  });

  it('does not limit a file outside that folder', async () => {
    expect(await upload('groups/webshop.json', cattle('payments', 1, as('payments')))).toMatchObject({
      outcome: 'committed',
    });
  });
});
