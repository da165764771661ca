import { describe, expect } from 'vitest';
import { comparingViews } from '../support/compare-views.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const ZONE = 'eu-west-1a';
const idsOf = (world: World, group: string) => world.members(group).map(({ id }) => id);

describe('every view of a group agrees with the others and with the cloud', () => {
  scenario(
    'through a rollout with a checkpoint, a standby and a scale-in',
    async (world) => {
      const views = comparingViews(world, 'web');
      const Updating = { MaxSurge: 1, MaxUnavailable: 1, Checkpoints: [{ At: '50%', Wait: 'approval' }] };
      const web = (ImageId: string) => spreadCattle('web', 4, { run: { ImageId }, properties: { Updating } });
      await world.commit(web('ami-0abc'));
      await views.until('converged');
      await world.commit(web('ami-0def'));
      await views.until('awaiting approval');
      expect((await views.cli('status')).out).toContain('holdfast group approve web');
      await world.api('Group.Resume', { ID: 'web' });
      await views.until('converged');

      const [aside = '', guarded = ''] = idsOf(world, 'web');
      await world.api('Group.SetAside', { ID: 'web', Instance: aside, As: 'standby', Reason: 'a leak' });
      await world.api('Group.SetAside', { ID: 'web', Instance: guarded, As: 'protected', Reason: 'a job' });
      await views.until('converged');
      expect((await views.cli('group describe web')).out).toContain(
        '4 declared, 4 instances (4 unchecked), 4 up to date, 1 in standby',
      );
      const { Plan } = await world.api('Group.CommitGroup', { Spec: web('ami-0abc'), Pretend: true });
      expect(Plan).toContain('Performing a rolling update on 4 instances');
      expect(Plan).toMatch(new RegExp(`^${aside} is in standby until .*: the rollout skips it$`, 'm'));
      expect(Plan).toMatch(
        new RegExp(`^${guarded} is protected until .*: the rollout cannot finish before then$`, 'm'),
      );

      await world.api('Group.TakeBack', { ID: 'web', Instance: aside, As: 'standby' });
      await views.until('converged');
      await world.api('Group.SetSize', { ID: 'web', Size: 2, Confirm: true });
      await views.until('converged');
      expect(views.names()).toEqual(expect.arrayContaining(['launching', 'updating', 'awaiting approval']));
      expect(views.blockedBy()).toEqual(['awaiting approval']);
    },
    ALONE,
  );

  scenario(
    'through an evacuation and a scale-in whose instances wait for their hooks',
    async (world) => {
      const views = comparingViews(world, 'web');
      const Hooks = {
        BeforeService: { Timeout: '20s', OnTimeout: 'continue' },
        BeforeEnd: { Timeout: '30s' },
      };
      await world.commit(spreadCattle('web', 3, { properties: { Hooks } }));
      await views.until('converged');
      expect(views.statuses()).toContain('waiting');
      world.faults.add({ kind: 'slow-shutdown', ms: 20_000 });
      await world.api('Group.Evacuate', { Zone: ZONE, Reason: 'dark' });
      await views.until('converged', ({ evacuate }) => evacuate.includes('done'));
      const seen = views.evacuations().join('\n');
      for (const line of [
        'web: 1 to leave\n  1 still in the zone',
        'web: 1 draining\n  1 still in the zone',
        'web: 1 terminating\n  1 still in the zone',
      ])
        expect(seen).toContain(line);
      const status = await views.cli('status');
      expect([status.exitCode, status.out.split('\n')[0]]).toEqual([
        0,
        expect.stringMatching(`^${ZONE}: evacuation until `),
      ]);
      await world.api('Group.SetSize', { ID: 'web', Size: 2 });
      await views.until('converged');
      expect(views.names()).toEqual(expect.arrayContaining(['evacuating', 'scaling in']));
      expect(views.blockedBy()).toEqual([]);
    },
    { ...ALONE, except: { ceilings: true } },
  );

  scenario(
    'after an automatic rollback, which is a warning with its cause',
    async (world) => {
      const views = comparingViews(world, 'web');
      const web = (ImageId: string) =>
        cattle('web', 2, { run: { ImageId }, properties: { Updating: { OnFailure: 'rollback' } } });
      await world.commit(web('ami-0abc'));
      await world.settle('web');
      world.faults.add({ kind: 'launch-dies', code: 'Client.VolumeLimitExceeded', times: 1 });
      await world.commit(web('ami-0def'));
      await views.until('rolling back');
      const [only = ''] = idsOf(world, 'web');
      const { Plan } = await world.api('Group.ReplaceInstances', { ID: 'web', Instances: [only] });
      expect(Plan).toBe(
        'Replacing 1 instance\nWaits until more instances are healthy: 1 of 2 are, and the minimum available is 1',
      );
      await views.until('converged');
      const status = await views.cli('status');
      expect(status.out).toMatch(
        /^web: rolled back \(warning\)\n {2}(\d) of \1 running, unchecked\n {2}revision 2 failed: i-\w+ did not keep running/,
      );
      expect((await views.cli('group history web')).out).toMatch(/^ +2 .* failed, rolled back$/m);
    },
    ALONE,
  );

  scenario(
    'while a launch is blocked by a taken address, missing capacity or a freeze',
    async (world) => {
      await world.commit(pets('other', ['10.0.1.20']));
      await world.settle('other');
      const [holder = ''] = idsOf(world, 'other');
      await world.api('Group.Unwatch', { ID: 'other' });
      await world.advance(60);
      const views = comparingViews(world, 'db');
      const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 100 } } };
      const db = pets('db', ['10.0.1.20', '10.0.1.21'], { instance: { Volumes } });
      const plan = await world.commit(db);
      const taken = `address 10.0.1.20 is in use by ${holder} of group "other"`;
      expect(plan.Warnings).toEqual([expect.stringContaining(taken)]);
      expect(plan.Plan).toMatch(/^Creating 2 volumes "data" \(100 GiB gp3.*: about \$16\.00 a month/m);
      const committedAt = world.now();
      await views.until('address in use');
      expect(world.now() - committedAt).toBeLessThan(30_000);
      expect((await views.cli('group wait db --timeout 2s')).err).toContain(taken);
      world.others.terminate(holder);
      await views.until('converged');
      expect((await world.commit(db)).Plan).toBe('Noop');

      const web = comparingViews(world, 'web');
      const full = world.faults.add({ kind: 'no-capacity' });
      await world.commit(cattle('web', 2));
      await web.until('no capacity');
      await world.api('Group.Freeze', { ID: 'web', Reason: 'audit' });
      world.faults.remove(full);
      await web.until('frozen');
      await world.api('Group.Thaw', { ID: 'web' });
      await web.until('converged');
      expect(web.blockedBy()).toEqual(['no capacity', 'frozen']);
    },
    ALONE,
  );

  scenario(
    'after a rollout has failed, and each of them keeps the cause',
    async (world) => {
      const views = comparingViews(world, 'web');
      const web = (ImageId: string) => cattle('web', 2, { run: { ImageId } });
      await world.commit(web('ami-0abc'));
      await views.until('converged');
      world.faults.add({ kind: 'launch-dies', code: 'Client.VolumeLimitExceeded', times: 1 });
      await world.commit(web('ami-0def'));
      await views.until('rollout failed');
      await world.api('Group.SetSize', { ID: 'web', Size: 3 });
      await world.advance(600);
      await views.until('rollout failed');
      const failed = (await world.view('web')).Rollout?.LastFailed;
      for (const line of ['group wait web', 'group describe web', 'status', 'group history web']) {
        const { out, err } = await views.cli(`--stack prod ${line}`);
        const text = (out + err).replace(/\s+/g, ' ');
        expect(text, line).toContain(`${failed} did not keep running (Client.VolumeLimitExceeded`);
        expect(text.match(/holdfast --stack prod group \w+ web/)?.[0], line).toBe(
          'holdfast --stack prod group rollback web',
        );
        expect(text, line).toContain(`aws ec2 get-console-output --instance-id ${failed}`);
      }
      expect((await views.cli('group wait web')).exitCode).toBe(3);
      const paused = (await world.events('web')).find(({ event }) => event === 'rollout.paused');
      expect(paused?.reason).toContain(`rollout failed: ${failed} did not keep running`);

      await world.api('Group.Rollback', { ID: 'web' });
      await views.until('converged');
      await world.api('Group.SetSize', { ID: 'web', Size: 2 });
      await views.until('converged');
      const { Revisions } = await world.api('Group.History', { ID: 'web' });
      expect(Revisions.filter(({ Failure }) => Failure).map(({ Revision }) => Revision)).toEqual([3, 2]);
      expect((await views.cli('group history web')).out).toMatch(/^ +3 .* failed at 0 of 2\n +2 .* failed$/m);
      const warning = [expect.stringContaining(`This config failed as revision 2: ${failed}`)];
      expect((await world.api('Group.Rollback', { ID: 'web', Revision: 2, Pretend: true })).Warnings).toEqual(
        warning,
      );
      expect(
        (await world.api('Group.CommitGroup', { Spec: web('ami-0def'), Pretend: true })).Warnings,
      ).toEqual([...warning, expect.stringMatching(/^Undoes the rollback at .* \(revision 4\)/)]);
      await expect(world.api('Group.Rollback', { ID: 'web', Pretend: true })).rejects.toThrow(
        /revision 4 was a rollback already$/,
      );
    },
    ALONE,
  );
});
