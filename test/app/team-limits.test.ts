import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';

const as = (Name: string) => ({ IamInstanceProfile: { Name } });
const ACCEPTED = 'accepted';
const KV = ['10.0.1.20', '10.0.1.21', '10.0.1.22'];

let plane: LocalPlane;
const converged = (ID: string) =>
  plane.until(ID, async () => (await plane.api('Group.DescribeGroup', { ID })).Converged);
const byAdmin = (Spec: SpecDocument) => plane.api('Group.CommitGroup', { Spec, Confirm: true });
const outcome = (answer: Promise<unknown>) =>
  answer.then(
    () => ACCEPTED,
    (error: Error) => {
      const { message, data } = JSON.parse(error.message);
      return `${data.name}: ${message}`;
    },
  );
const by = (team: string, Spec: SpecDocument, Pretend = true) =>
  outcome(plane.apiBy(`team-${team}`, 'Group.CommitGroup', { Spec, Pretend, Confirm: true }));
const refused = (words: string) => expect.stringMatching(new RegExp(`^NotAllowed: .*${words}`));

beforeAll(async () => {
  plane = await startLocalPlane({
    strict: false,
    teams: {
      web: { groups: ['web-*'], clusters: ['web-*'], profiles: ['web'] },
      ci: { groups: ['ci-*'], clusters: ['ci-copy'], profiles: ['ci'], snapshots: ['snap-0c1*'] },
      ops: { groups: ['ops-*'], clusters: ['ops-*'], profiles: ['ops'], snapshots: ['snap-*'] },
    },
  });
  await byAdmin(cattle('web-pay', 1, { run: as('db') }));
  await converged('web-pay');
});
afterAll(() => plane.stop());

const COMMAND = { HealthCheck: { Command: 'true' } };

describe("a team's group that runs with a role outside the team's grant", () => {
  it.each<Record<string, Json>>([
    COMMAND,
    { StopCommand: { Command: 'true' } },
    { HealthCheck: { HTTP: { Port: 80, Path: '/flush' } } },
  ])('gets no %j from the team', async (flavor) => {
    expect(await by('web', cattle('web-pay', 1, { run: as('db'), flavor }))).toEqual(refused('profile "db"'));
  });

  it.each(['Members', 'Leave', 'Remove', 'Stop', 'Recover'])(
    'gets no %s of the flavor cluster',
    async (key) => {
      const store = (changed: object) =>
        pets('web-store', ['10.0.1.99'], {
          run: as('db'),
          plugin: 'cluster',
          flavor: { ...COMMANDS, ...changed },
        });
      await byAdmin(store({}));
      expect(await by('web', store({ [key]: 'other' }))).toEqual(refused('profile "db"'));
    },
  );

  it('gets no change of Tags, and keeps them through a scale', async () => {
    const spec = (Tags: Json, size = 1) => cattle('web-tags', size, { run: as('db'), properties: { Tags } });
    await byAdmin(spec({ a: '1', b: '2' }));
    for (const changed of [{ a: '1', b: '3' }, { a: '1', b: '2', c: '' }, { a: '1' }, {}, null] as Json[])
      expect(await by('web', spec(changed))).toEqual(refused('profile "db"'));
    expect(await by('web', spec({ b: '2', a: '1' }, 2))).toBe(ACCEPTED);
    const own = (properties = {}) => cattle('web-tags', 1, { run: as('web'), properties });
    expect(await by('web', own())).toEqual(refused('set Tags while'));
    expect(await by('web', own({ Tags: { a: '1', b: '2' } }), false)).toBe(ACCEPTED);
    await plane.clock.advance(600_000);
    expect(await by('web', own())).toBe(ACCEPTED);
  });

  it('gets no command in a combo', async () => {
    const combo = (Properties: object): SpecDocument => ({
      ID: 'web-combo',
      Properties: {
        ...Object(cattle('', 0, { run: as('db') }).Properties),
        Flavor: { Plugin: 'combo', Properties: [{ Plugin: 'vanilla', Properties }] },
      },
    });
    await byAdmin(combo({}));
    expect(await by('web', combo(COMMAND))).toEqual(refused('profile "db"'));
  });

  it('can still be scaled, tuned and rolled back by the team', async () => {
    const spec = (size: number, Command: string, Timeout = '5s') =>
      cattle('web-tuned', size, { run: as('db'), flavor: { HealthCheck: { Command, Timeout } } });
    await byAdmin(spec(0, 'true'));
    await byAdmin(spec(0, ':'));
    expect(await by('web', spec(2, ':', '2s'))).toBe(ACCEPTED);
    expect(await outcome(plane.apiBy('team-web', 'Group.Rollback', { ID: 'web-tuned', Revision: 1 }))).toBe(
      ACCEPTED,
    );
  });

  it("gets a command only when every member has the team's role", async () => {
    const own = (flavor: object, Strategy: string) =>
      cattle('web-pay', 1, { run: as('web'), flavor: { ...flavor }, properties: { Updating: { Strategy } } });
    const stillRuns = refused('runs with instance profile .*/db"');
    expect(await by('web', own(COMMAND, 'opportunistic'))).toEqual(stillRuns);
    expect(await by('web', own({}, 'opportunistic'), false)).toBe(ACCEPTED);
    expect(await by('web', own(COMMAND, 'opportunistic'))).toEqual(stillRuns);
    await plane.apiBy('team-web', 'Group.Unwatch', { ID: 'web-pay' });
    await plane.clock.advance(60_000);
    expect(await by('web', own(COMMAND, 'opportunistic'))).toEqual(refused('of others|runs with'));
    expect(await by('web', own({}, 'rolling'), false)).toBe(ACCEPTED);
    await plane.clock.advance(60_000);
    await plane.apiBy('team-web', 'Group.Restart', { ID: 'web-pay' });
    await plane.clock.advance(600_000);
    expect(await by('web', own(COMMAND, 'rolling'))).toBe(ACCEPTED);
  });

  it('gets no command while a repair could launch that role again', async () => {
    await byAdmin(cattle('web-idle', 1, { run: as('db') }));
    await converged('web-idle');
    await plane.apiBy('team-web', 'Group.SetSize', { ID: 'web-idle', Size: 0, Confirm: true });
    await plane.clock.advance(180_000);
    expect(await by('web', cattle('web-idle', 1, { run: as('web'), flavor: COMMAND }))).toEqual(
      refused('revision 1 can launch'),
    );
  });

  it("gets no command back by a rollback to a revision with the team's role", async () => {
    await by('web', cattle('web-back', 0, { run: as('web'), flavor: COMMAND }), false);
    await byAdmin(cattle('web-back', 1, { run: as('db') }));
    const rollback = plane.apiBy('team-web', 'Group.Rollback', {
      ID: 'web-back',
      Revision: 1,
      Confirm: true,
    });
    expect(await outcome(rollback)).toEqual(refused('set Flavor.Properties.HealthCheck.Command while'));
  });

  it('is not adopted by a document with a command', async () => {
    const Properties = Object(cattle('', 1, { run: as('db') }).Properties).Instance.Properties;
    await plane.api('Instance.Provision', { Properties, Tags: { 'infrakit.group': 'web-found' } });
    await plane.clock.advance(60_000);
    expect(await by('web', cattle('web-found', 1, { run: as('web'), flavor: COMMAND }))).toEqual(
      refused('runs with'),
    );
    expect(await by('web', cattle('web-found', 1, { run: as('web') }))).toBe(ACCEPTED);
  });
});

describe("a team's Join", () => {
  const etcd = (id: string, addresses: string[], role: string, flavor = {}) =>
    pets(id, addresses, { run: as(role), plugin: 'etcd', flavor, properties: { Encryption: 'none' } });
  const joining = (Join: string[]) =>
    by('web', etcd('web-kv', ['10.0.1.40', '10.0.1.41', '10.0.1.42'], 'web', { Join }));

  it("may not name an address that another team's group declares, joins or runs on", async () => {
    await plane.api('Group.Freeze', { Reason: 'nothing is launched' });
    await byAdmin(etcd('kv', KV, 'db', { Join: ['10.0.1.30'] }));
    expect(await joining(KV)).toEqual(refused('join 10.0.1.20: it belongs to group "kv"'));
    expect(await joining(['10.0.1.30'])).toEqual(refused('group "kv"'));
    const Properties = Object(cattle('', 1).Properties).Instance.Properties;
    await plane.api('Instance.Provision', {
      Properties,
      Tags: { 'infrakit.group': 'old' },
      LogicalID: '10.0.1.31',
    });
    await plane.clock.advance(60_000);
    expect(await joining(['10.0.1.31'])).toEqual(refused('group "old"'));
  });

  it('may name servers that belong to no group', async () => {
    expect(await joining(['10.0.1.90'])).toBe(ACCEPTED);
  });
});

describe('snapshots', () => {
  const mapping = (SnapshotId: string) => ({
    BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { SnapshotId } }],
  });
  const FORMS = {
    Volumes: (team: string, SnapshotId: string) =>
      pets(`${team}-copy`, ['a'], {
        run: as(team),
        instance: { Volumes: { data: { Mount: '/data', Ebs: { SnapshotId } } } },
      }),
    'a cluster with a leader': (team: string, SnapshotId: string) =>
      pets(`${team}-copy`, ['10.0.1.98'], {
        run: as(team),
        plugin: 'cluster',
        flavor: { ...COMMANDS, Quorum: 'leader', Stop: 'stop' },
        instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 8, SnapshotId } } } },
      }),
    BlockDeviceMappings: (team: string, id: string) =>
      cattle(`${team}-copy`, 1, { run: { ...as(team), ...mapping(id) } }),
  };

  it.each(Object.entries(FORMS))('in %s are limited to those that the grant lists', async (_, spec) => {
    expect(await by('ci', spec('ci', 'snap-0db'))).toEqual(refused('use snapshot "snap-0db"'));
    expect(await by('ci', spec('ci', 'snap-0c1a'))).toBe(ACCEPTED);
    expect(await by('web', spec('web', 'snap-0db'))).toEqual(refused('use snapshot "snap-0db".* lists none'));
    expect(await by('ops', spec('ops', 'snap-0db'))).toBe(ACCEPTED);
  });

  it('of a running group do not keep the team from scaling it', async () => {
    const spec = (size: number, id: string) =>
      cattle('web-seeded', size, { run: { ...as('web'), ...mapping(id) } });
    await byAdmin(spec(0, 'snap-0db'));
    expect(await by('web', spec(2, 'snap-0db'))).toBe(ACCEPTED);
    expect(await by('web', spec(2, 'snap-0dc'))).toEqual(refused('use snapshot "snap-0dc"'));
  });

  const templated = (team: string) =>
    cattle(`${team}-copy`, 1, { run: { ...as(team), LaunchTemplate: { LaunchTemplateId: 'lt-1' } } });

  it.each(['ci', 'web'])(
    'cannot be reached by %s through a launch template or a single instance',
    async (team) => {
      expect(await by(team, templated(team))).toEqual(refused('launch template'));
      const Properties = Object(FORMS.BlockDeviceMappings(team, 'snap-0db').Properties).Instance.Properties;
      const single = plane.apiBy(`team-${team}`, 'Instance.Provision', {
        Properties,
        Tags: { 'infrakit.group': `${team}-one` },
      });
      expect(await outcome(single)).toEqual(refused('use snapshot'));
    },
  );

  it('in a launch template are allowed by "snap-*"', async () => {
    expect(await by('ops', templated('ops'))).toBe(ACCEPTED);
  });
});
