import { expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import type { GroupCauseKind } from '../../lib/core/problem/cause.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { ONLY_UNCHECKED } from '../support/status-text.js';
import { denyTags } from '../support/tag-policy.js';
import type { World } from '../support/world.js';
import { holdfast, untilReported } from './operator.js';
import { type Ec2Story, fault, ID, instanceOf, refusing, type Stories } from './story.js';
import { STUCK_STORIES } from './stuck-stories.js';

const web = (ImageId = 'ami-0abc', Updating: Json = {}) =>
  cattle(ID, 2, { run: { ImageId }, properties: { Updating } });

const withVolume = (ImageId: string, VolumeSize = 10) =>
  pets(ID, ['one'], {
    run: { ImageId },
    instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize } } } },
  });

/** A retained resource sends no Delete, so it stays on record. */
const retainedAndDeleted = (OnDelete: string, shows: string): Ec2Story => ({
  begin: async (world) => {
    await stackResource(world, 'Old/App', web(), { Wait: 'true' })('Create');
    const moved = stackResource(world, 'New/App', web(), { OnDelete });
    await moved('Create');
    await moved('Delete');
    return {};
  },
  shows,
  isNotice: true,
  staysConverged: true,
  steps: [`group watch ${ID}`],
});

const PROTECTED = { properties: { Protect: true } };
const LOAD = { namespace: 'App', metric: 'Sessions', dimensions: {} };
const Track = [{ Metric: { Namespace: 'App', Name: 'Sessions', Stat: 'Sum' }, PerInstance: 100 }];
const scaling = (more = {}) => cattle(ID, 2, { properties: { Scaling: { Min: 2, Max: 3, Track, ...more } } });
const setLoad = (world: World, value: number | undefined) => world.cloud.cloudwatch.setMetric(LOAD, value);

const freeze = (scope: { ID?: string }, step: string): Ec2Story => ({
  group: web(),
  begin: async (world, [member]) => {
    await world.api('Group.Freeze', { ...scope, Reason: 'audit' });
    world.others.terminate(member);
    return {};
  },
  steps: [step],
});

const update = (image: string, Updating: Json, step: string): Ec2Story => ({
  group: web(),
  begin: async (world) => {
    await world.commit(web(image, Updating));
    return { edit: { 'Instance.Properties': instanceOf(web('ami-0def')) } };
  },
  steps: [step],
});

export const FREEZE = freeze({ ID }, `thaw ${ID}`);

export const GROUP_STORIES: Stories<GroupCauseKind> = {
  frozen: FREEZE,
  'fleet-frozen': freeze({}, 'thaw'),
  'observe-only': {
    begin: async (world) => {
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      await world.commit(web());
      return {
        account: { 'control-plane': () => world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' }) },
      };
    },
    steps: ['account control-plane'],
  },
  'breaker-overridden': {
    group: spreadCattle(ID, 3),
    begin: async (world, members) => {
      for (const id of members) world.others.impair(id);
      await untilReported(world, 'many-failures');
      await holdfast(world, `group repair ${ID} --override-breaker 30m`);
      return {};
    },
    event: 'breaker.overridden',
    isNotice: true,
    steps: ['wait'],
  },
  'rollout-failed': [
    update('ami-0bad', {}, `group rollback ${ID}`),
    // With a surge, no launch of the old revision is tried.
    ...[{}, { MaxSurge: 1, MaxUnavailable: 0 }].map(
      (Updating): Ec2Story => ({
        group: web(),
        begin: async (world) => {
          await world.commit(web('ami-0bad', Updating));
          fault(world, { kind: 'deleted', id: 'ami-0abc' });
          return { edit: { 'Instance.Properties': instanceOf(web('ami-0def')) } };
        },
        shows: /a rollback would not help: revision 1 would be refused: InvalidAMIID.NotFound.*ami-0abc/,
        omits: /group rollback/,
        steps: ['edit Instance.Properties'],
      }),
    ),
    {
      group: web(),
      begin: async (world) => {
        const dependency = fault(world, { kind: 'checks-never-pass', status: 'impaired' });
        await world.commit(web('ami-0def'));
        const fails = async () => (await world.record(ID)).fallbackBackoff !== undefined;
        await world.until('revision 1 fails', fails, 3_600);
        return { account: { dependency } };
      },
      shows: 'revision 1 fails too',
      omits: /group rollback/,
      steps: ['account dependency', `group rollback ${ID}`],
    },
    {
      group: web(),
      begin: async (world) => {
        await world.commit(web('ami-0def'));
        return { account: { policy: refusing(world, 'RunInstances', 'UnauthorizedOperation') } };
      },
      omits: /group rollback/,
      steps: ['account policy', `group rollback ${ID}`],
    },
    // The launch check fails the rollout when its window opens, so nothing is launched.
    {
      group: web(),
      begin: async (world) => {
        await world.commit(web('ami-0def', { MaintenanceWindows: [{ Cron: '10 0 * * *', Duration: '4h' }] }));
        return { account: { policy: refusing(world, 'RunInstances', 'UnauthorizedOperation') } };
      },
      shows: /rollout failed .* 1\. allow the launch in the policy/,
      omits: /group rollback|correct what the failed revision changed/,
      steps: ['account policy', `group rollback ${ID}`],
    },
    {
      group: withVolume('ami-0abc'),
      begin: async (world) => {
        const volume = fault(world, { kind: 'attach-sticks' });
        await world.commit(withVolume('ami-0def'));
        // The resume replaces the pet.
        return { account: { volume }, mayLoseData: () => true };
      },
      omits: /group rollback/,
      steps: ['account volume', `group resume ${ID}`],
    },
  ],
  'rollout-stuck': STUCK_STORIES,
  'rollout-stopped': {
    group: web(),
    begin: async (world) => {
      await world.commit(web('ami-0def'));
      await world.advance(20);
      await holdfast(world, `group stop-update ${ID}`);
      return {};
    },
    steps: [`group resume ${ID}`],
  },
  'pet-down': {
    group: withVolume('ami-0abc'),
    begin: async (world) => {
      await world.commit(withVolume('ami-0bad'));
      return {};
    },
    shows: /pet one has been down since .* is not healthy/,
    isNotice: true,
    steps: [`group rollback ${ID}`],
  },
  'rollout-without-capacity': {
    group: web(),
    begin: async (world) => {
      fault(world, { kind: 'vcpu-quota', vcpus: 4 });
      await world.commit(cattle(ID, 2, { run: { InstanceType: 'm5.2xlarge' } }));
      return {};
    },
    steps: [`group rollback ${ID}`],
  },
  'awaiting-approval': update(
    'ami-0def',
    { Checkpoints: [{ At: '50%', Wait: 'approval' }] },
    `group approve ${ID} 2`,
  ),
  'rolled-back': update('ami-0bad', { OnFailure: 'rollback' }, 'edit Instance.Properties'),
  'load-unknown': [scaling(), scaling({ Short: '1%' })].map(
    (group): Ec2Story => ({
      group,
      begin: async (world) => {
        setLoad(world, 100);
        await world.advance(600);
        setLoad(world, undefined);
        return { account: { metric: () => setLoad(world, 100) } };
      },
      shows:
        /load unknown \(warning\) since 2026-01-01 00:1\d:\d\d UTC 2 of 2 running, unchecked the metric App\/Sessions has no data/,
      event: 'group.load-unknown',
      staysConverged: true,
      steps: ['account metric'],
    }),
  ),
  'rules-without-data': {
    begin: async (world) => {
      const { cloudwatch } = world.cloud;
      const Rules = [
        { Alarm: 'busy', Change: '+1' },
        { Alarm: 'slow', Change: '+1' },
        { Alarm: 'idle', Change: '-1' },
      ];
      for (const { Alarm } of Rules) cloudwatch.setAlarm(Alarm, 'OK');
      await world.commit(cattle(ID, 1, { properties: { Scaling: { Min: 1, Max: 3, Rules } } }));
      cloudwatch.setAlarm('busy', 'INSUFFICIENT_DATA');
      await world.advance(18 * 60);
      expect((await holdfast(world, 'status')).out).toMatch(ONLY_UNCHECKED);
      expect((await holdfast(world, `group describe ${ID}`)).out).toMatch(
        /"busy": INSUFFICIENT_DATA\n.*"slow": OK\n.*"idle": OK/,
      );
      cloudwatch.setAlarm('slow', 'INSUFFICIENT_DATA');
      return { account: { alarm: () => cloudwatch.setAlarm('slow', 'OK') } };
    },
    shows: 'the alarm "busy" has no data, the alarm "slow" has no data',
    isNotice: true,
    staysConverged: true,
    steps: ['account alarm'],
  },
  'period-too-long': {
    group: scaling(),
    begin: (world) => {
      for (let at = world.now(); at < world.now() + 30 * 60_000; at += 6 * 60_000)
        world.clock.at(at, () => world.cloud.cloudwatch.put({ ...LOAD, value: 100, at }));
      return { account: { 'metric-period': () => setLoad(world, 100) } };
    },
    shows: 'has a point only every 6 minutes',
    steps: ['account metric-period'],
  },
  'start-denied': {
    group: cattle(ID, 1, { properties: { Warm: { Size: 2, Ready: '1m' } } }),
    begin: async (world) => {
      const stopped = () => world.members(ID).flatMap(({ id, state }) => (state === 'stopped' ? id : []));
      await world.advance(300);
      const pool = stopped();
      const end = fault(world, { kind: 'deny', operation: 'StartInstances' });
      await world.api('Group.SetSize', { ID, Size: 2 });
      await world.advance(360);
      expect([stopped(), world.members(ID).length]).toEqual([pool, 4]);
      const policy = () => {
        end();
        return world.api('Group.SetSize', { ID, Size: 3 });
      };
      return { account: { policy } };
    },
    shows: 'allow ec2:StartInstances',
    staysConverged: true,
    steps: ['account policy'],
  },
  'tags-refused': {
    group: web(),
    begin: async (world) => {
      const { lift } = denyTags(world, ({ team }) => team !== undefined);
      await world.commit(cattle(ID, 2, { properties: { Tags: { team: 'a' } } }));
      return { account: { 'tag-policy': lift } };
    },
    shows: 'EC2 refuses to change the tags of i-',
    event: 'group.tags-refused',
    staysConverged: true,
    steps: ['edit Tags', 'account tag-policy'],
  },
  'volume-change-refused': {
    group: withVolume('ami-0abc'),
    begin: async (world) => {
      const volume = refusing(world, 'ModifyVolume', 'UnauthorizedOperation');
      await world.commit(withVolume('ami-0abc', 20));
      return { account: { volume } };
    },
    shows: 'from 10 GiB gp3 to 20 GiB gp3: UnauthorizedOperation',
    staysConverged: true,
    steps: ['account volume'],
  },
  'at-maximum': {
    group: scaling(),
    begin: async (world) => {
      setLoad(world, 300);
      await world.advance(600);
      setLoad(world, 500);
      return { edit: { 'Scaling.Max': 5 } };
    },
    shows: 'needs a size of about 5, and Max is 3',
    event: 'group.at-maximum',
    isNotice: true,
    staysConverged: true,
    steps: ['edit Scaling.Max'],
  },
  'differs-from-file': {
    group: web(),
    begin: async (world) => {
      const edited = { ID, Properties: { ...Object(web().Properties), Protect: true } };
      await world.api('Group.CommitGroups', {
        Specs: [web()],
        OnlyChanged: true,
        Files: { [ID]: 'app.yaml' },
      });
      await world.commit(edited);
      return {
        account: { file: () => world.api('Group.CommitGroups', { Specs: [edited], OnlyChanged: true }) },
      };
    },
    shows: 'differs from app.yaml in Protect',
    isNotice: true,
    staysConverged: true,
    steps: ['account file'],
  },
  'differs-from-stack': {
    begin: async (world) => {
      const [small, large] = [cattle(ID, 1, PROTECTED), cattle(ID, 2, PROTECTED)];
      const send = stackResource(world, 'Prod/App', small, { Wait: 'true' });
      await send('Create');
      await send('Update', { spec: large });
      await send('Update', { spec: small, rollsBack: true });
      return { account: { stack: () => send('Update', { spec: large }) } };
    },
    shows: 'could not restore Allocation',
    isNotice: true,
    staysConverged: true,
    steps: ['account stack'],
  },
  'destroy-skipped': retainedAndDeleted('destroy', `holdfast group destroy ${ID}`),
  'unwatch-skipped': retainedAndDeleted('free', `holdfast group unwatch ${ID}`),
  'not-observed': {
    group: web(),
    begin: async (world) => {
      // The error of an outage that is over does not explain a sweep that no longer runs.
      const end = fault(world, { kind: 'outage', service: 'EC2' });
      await world.advance(90);
      world.plane.runSchedules(false);
      end();
      return { account: { 'control-plane': () => world.plane.runSchedules(true) } };
    },
    steps: ['account control-plane'],
    except: { deadLetters: true },
  },
  'ec2-unavailable': {
    group: web(),
    begin: (world) => ({ passes: fault(world, { kind: 'outage', service: 'EC2' }) }),
    shows: /because EC2 answers: .*Unavailable/,
    omits: /function sweep/,
    steps: ['wait'],
    except: { deadLetters: true },
  },
  'read-refused': {
    group: web(),
    begin: (world) => ({
      account: { 'control-plane': refusing(world, 'DescribeInstances', 'UnauthorizedOperation') },
    }),
    shows: 'UnauthorizedOperation',
    steps: ['account control-plane'],
    except: { deadLetters: true },
  },
  'plugin-failing': {
    onPlugin: ({ plugin }) => {
      plugin.wrong.down = true;
      return { account: { plugin: () => Object.assign(plugin.wrong, { down: false }) } };
    },
    steps: ['account plugin'],
  },
  unknown: {
    group: web(),
    begin: (world, [member]) => {
      world.others.terminate(member);
      return { passes: fault(world, { kind: 'late-effect', operation: 'RunInstances', ms: 86_400_000 }) };
    },
    shows: /calls ec2:RunInstances, which is unanswered.* check AWS Health/,
    steps: ['wait'],
  },
};
