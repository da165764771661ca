import { CreateSnapshotCommand, CreateVolumeCommand, DeleteTagsCommand } from '@aws-sdk/client-ec2';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ApiMethod, SpecDocument } from '../../lib/app/api-types.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import type { Json } from '../../lib/core/base/json.js';
import { VOLUME_TAG } from '../../lib/core/member/tags.js';
import { completed } from '../support/completed.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { run } from './world.js';

let plane: LocalPlane;
const web = (size: number, ImageId = 'ami-0abc') => cattle('web', size, { run: { ImageId } });
const commit = (Spec: SpecDocument) => plane.api('Group.CommitGroup', { Spec, Confirm: true });
const described = (ID = 'web') => plane.api('Group.DescribeGroup', { ID });
const converged = (ID = 'web') => plane.until(`${ID} converges`, async () => (await described(ID)).Converged);

beforeEach(async () => {
  plane = await startLocalPlane({ strict: false });
  await commit(web(6));
  await converged();
});
afterEach(() => plane.stop());

/** Runs a command at a terminal. `meanwhile` happens while its first prompt is open. */
const prompted = (line: string, answers: readonly string[], meanwhile: () => Promise<unknown>) => {
  let [last, prompts]: [Promise<unknown>, number] = [Promise.resolve(), 0];
  return run(line, {
    files: { 'web.json': JSON.stringify(web(1)) },
    parseGroups: parseGroupFile,
    types: [],
    replies: () => {
      if (prompts === 0) last = last.then(meanwhile);
      prompts += 1;
      return answers[prompts - 1] ?? 'n';
    },
    connect: async () => ({
      name: 'local cloud',
      send: ({ method, params }) => {
        last = last.then(() =>
          plane.api(method as ApiMethod, Object(params)).then(
            (result) => ({ result }),
            (error: Error) => ({ error: JSON.parse(error.message) }),
          ),
        );
        return last;
      },
    }),
  });
};

const STALE = /group\s+"\w+"\s+was\s+changed\s+after\s+the\s+plan\s+was\s+made/;

describe('a command whose group is changed during its prompt', () => {
  it.each(['group commit web.json', 'group scale web 1', 'group destroy web'])(
    'changes nothing, and asks again: %s',
    async (line) => {
      const ran = await prompted(line, ['y', 'n'], () => commit(web(6, 'ami-0def')));
      expect(ran.asked).toHaveLength(2);
      expect(`${ran.asked[1]}${ran.err}`).toMatch(STALE);
      expect(await described()).toMatchObject({ Watch: 'watched', Declared: 6, Images: ['ami-0def'] });
    },
  );

  it('shows the new plan, even if that needs no confirmation, and runs it when it is confirmed', async () => {
    const ran = await prompted('group commit web.json', ['y', 'y'], async () => {
      await commit(web(1, 'ami-0def'));
      await converged();
    });
    expect(ran.asked[1]).toMatch(/The\s+plan\s+is\s+now:\s+Performing\s+a\s+rolling\s+update/);
    expect(ran.exitCode).toBe(0);
    expect(await described()).toMatchObject({ Declared: 1, Images: ['ami-0abc'] });
  });

  it('does not forget a volume for an empty one, after the prompt has named a snapshot', async () => {
    const db = (Ebs: Record<string, Json>) =>
      pets('db', ['a'], { instance: { Volumes: { data: { Mount: '/data', Ebs } } } });
    const { ec2 } = plane.cloud.clients('user');
    const send = <T>(call: () => Promise<T>) => completed(plane.clock, call);
    const { VolumeId } = await send(() =>
      ec2.send(new CreateVolumeCommand({ AvailabilityZone: 'eu-west-1a', Size: 20 })),
    );
    await plane.clock.advance(60_000);
    const { SnapshotId = '' } = await send(() => ec2.send(new CreateSnapshotCommand({ VolumeId })));
    await plane.clock.advance(600_000);
    await commit(db({ VolumeSize: 20, SnapshotId }));
    await converged('db');
    const listed = async () => (await plane.api('Volume.List', { ID: 'db' })).Volumes;
    const lost = (await listed())[0]?.ID ?? '';
    await send(() => ec2.send(new DeleteTagsCommand({ Resources: [lost], Tags: [{ Key: VOLUME_TAG }] })));
    await plane.clock.advance(300_000);
    const ran = await prompted(`volume forget db ${lost}`, ['y', 'n'], () => commit(db({ VolumeSize: 20 })));
    expect(ran.asked.map((it) => it.replace(/\s+/g, ' '))).toEqual([
      expect.stringContaining(`with the data of ${SnapshotId}`),
      expect.stringContaining('a new, empty one'),
    ]);
    expect(await listed()).toMatchObject([{ ID: lost, State: 'missing' }]);
  });

  it('retires no member, and asks again', async () => {
    const ran = await prompted('flavor retire web 10.0.1.5', ['web', 'n'], () => commit(web(7)));
    expect(ran.asked).toHaveLength(2);
    expect(ran.err).toMatch(STALE);
  });

  it('asks only once if an instance is replaced meanwhile', async () => {
    const ran = await prompted('group scale web 1', ['y'], async () => {
      const Instances = [(await described()).Instances[0]?.ID ?? ''];
      await plane.api('Group.ReplaceInstances', { ID: 'web', Instances });
      await plane.clock.advance(300_000);
    });
    expect([ran.asked.length, ran.exitCode, (await described()).Declared]).toEqual([1, 0, 1]);
  });
});

describe('a request with BasedOn', () => {
  const stale = { ID: 'web', BasedOn: { web: 1 }, Confirm: true };

  it('is refused after a scale, with the revision of the new plan', async () => {
    await plane.api('Group.SetSize', { ID: 'web', Size: 7 });
    const Instances = [(await described()).Instances[0]?.ID ?? ''];
    const requests = [
      () => plane.api('Group.Restart', stale),
      () => plane.api('Group.Rollback', { ...stale, Revision: 1 }),
      () => plane.api('Group.ReplaceInstances', { ...stale, Instances }),
      () => plane.api('Group.ReplaceInstances', { ...stale, Instances, Shrink: true }),
    ];
    for (const request of requests)
      await expect(request()).rejects.toThrow(/The plan is now.*ConfirmationNeeded.*"basedOn":{"web":2}/);
    expect(await described()).toMatchObject({ Revision: 2, Declared: 7 });
  });

  it('commits no group if one was created or unwatched after the plan', async () => {
    const Specs = [web(7), cattle('api', 1)];
    const { Groups } = await plane.api('Group.CommitGroups', { Specs, Pretend: true });
    expect(Groups.map(({ BasedOn }) => BasedOn)).toEqual([1, 0]);
    await commit(cattle('api', 2));
    const send = (api: number) => plane.api('Group.CommitGroups', { Specs, BasedOn: { web: 1, api } });
    await expect(send(0)).rejects.toThrow(/api.* was changed/);
    await plane.api('Group.Unwatch', { ID: 'api' });
    await plane.clock.advance(300_000);
    await expect(send(1)).rejects.toThrow(/api.* was changed/);
    expect((await described()).Revision).toBe(1);
  });

  it('returns the first answer when it is repeated, and marks no edit', async () => {
    const request = { Specs: [web(7)], BasedOn: { web: 1 }, RequestId: 'once' };
    const first = await plane.api('Group.CommitGroups', request);
    expect(await plane.api('Group.CommitGroups', request)).toEqual(first);
    const { Groups } = await plane.api('Group.CommitGroups', { Specs: [web(7, 'ami-0def')], Pretend: true });
    expect(Groups[0]?.Plan).not.toMatch(/undoes/i);
  });

  it('stays valid while a schedule scales the group', async () => {
    const Cron = `${new Date(plane.clock.now() + 600_000).getUTCMinutes()} * * * *`;
    const Scaling = { Min: 1, Max: 9, Schedules: [{ Cron, Duration: '20m', Min: 8 }] };
    await commit(cattle('web', 6, { properties: { Scaling } }));
    const { BasedOn = 0 } = await plane.api('Group.Restart', { ID: 'web', Pretend: true });
    await plane.until('the schedule scales it', async () => (await described()).Declared === 8);
    const { Changed } = await plane.api('Group.Restart', { ID: 'web', BasedOn: { web: BasedOn } });
    expect(Changed).toBe(true);
  });

  it('does not recover or restore a cluster that was changed after the prompt', async () => {
    await commit(pets('kv', PET_ADDRESSES, { plugin: 'etcd' }));
    await converged('kv');
    const asked = { ID: 'kv', Confirm: 'kv', BasedOn: { kv: 0 } };
    const Instance = (await described('kv')).Instances[0]?.ID ?? '';
    await expect(plane.api('Flavor.Recover', { ...asked, Instance })).rejects.toThrow(/kv.* was changed/);
    const From = 's3://backups/kv/20261223T060000Z.cdf818194e3a8c32.db';
    await expect(plane.api('Flavor.Restore', { ...asked, From })).rejects.toThrow(/kv.* was changed/);
  });
});
