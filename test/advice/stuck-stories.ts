import type { JsonObject } from '../../lib/core/base/json.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { type Ec2Story, fault, ID } from './story.js';

const QUICK = { DrainTimeout: '1m', HealthTimeout: '4m' };
const next = (more: JsonObject = {}, ImageId = 'ami-0def') => ({
  run: { ImageId },
  properties: { Updating: { ...QUICK, ...more } },
});
const web = cattle(ID, 2);

const alarm = (state: 'ALARM' | 'INSUFFICIENT_DATA' | undefined, shows: string): Ec2Story => ({
  group: web,
  begin: async (world) => {
    const { cloudwatch } = world.cloud;
    await world.commit(cattle(ID, 2, next({ Alarms: ['errors'], OnFailure: 'continue' })));
    if (state !== undefined) cloudwatch.setAlarm('errors', state);
    return { account: { alarm: () => cloudwatch.setAlarm('errors', 'OK') } };
  },
  shows,
  steps: ['account alarm'],
});

export const STUCK_STORIES: readonly Ec2Story[] = [
  {
    group: web,
    begin: async (world, [Instance]) => {
      await world.api('Group.SetAside', { ID, Instance, As: 'protected', Reason: 'a job' });
      await world.commit(cattle(ID, 2, next()));
      return {};
    },
    steps: [`group protect ${ID} --end`],
  },
  alarm('INSUFFICIENT_DATA', '1. let the alarm "errors" treat missing data as not breaching'),
  alarm(undefined, '1. create the alarm "errors"'),
  alarm('ALARM', '1. fix the cause of the alarm "errors"'),
  {
    group: pets(ID, PET_ADDRESSES, { plugin: 'etcd' }),
    begin: async (world) => {
      const clock = fault(world, { kind: 'clock-ahead', ms: 600_000 });
      await world.commit(pets(ID, PET_ADDRESSES, { plugin: 'etcd', ...next() }));
      return { account: { clock } };
    },
    shows: /clock is at least .* 1\. synchronize the clocks/,
    steps: ['account clock'],
  },
  {
    group: web,
    begin: async (world) => {
      await world.commit(
        cattle(ID, 2, next({ OnFailure: 'continue', MaxSurge: 1, MaxUnavailable: 0 }, 'ami-0bad')),
      );
      return {};
    },
    shows: 'was never healthy',
    steps: [`group rollback ${ID}`],
  },
];
