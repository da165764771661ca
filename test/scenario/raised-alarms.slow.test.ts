import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { start } from '../advice/story.js';
import { changeOutputs } from '../support/change-outputs.js';
import { scenario } from '../support/scenario/scenario.js';
import { told } from '../support/scenario/scenario-clusters.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { chatTitles, raisedAlarms, topicMessages } from '../support/scenario/scenario-topics.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };

const etcd = (id: string, first: number, properties: Record<string, Json> = {}) =>
  pets(
    id,
    [0, 1, 2].map((it) => `10.0.1.${first + it}`),
    { plugin: 'etcd', flavor: { Cluster: id }, properties },
  );

const minutes = (world: World, count: number) => world.advance(count * 60);
const fillDisks = (world: World, id: string) => {
  for (const member of world.members(id)) world.software().setDisk(member.id, 'nearly-full');
};

describe('an alarm that one group has raised', () => {
  scenario(
    "does not hide another group's full disks",
    async (world) => {
      await start(world, etcd('first', 20));
      await start(world, etcd('second', 30, { Alarm: true }));
      fillDisks(world, 'first');
      await minutes(world, 19);
      expect(raisedAlarms(world)).toEqual(['holdfast-a-alarmsgroupsdivergent']);
      expect(topicMessages(world)).toEqual([]);

      fillDisks(world, 'second');
      await minutes(world, 8);
      expect(topicMessages(world)).toEqual([]);
      await minutes(world, 12);
      expect(topicMessages(world)).toEqual([
        expect.stringMatching(/group second needs attention: disk nearly full: .*GroupsDivergent.*'first'/),
      ]);
      expect(chatTitles(world)).toEqual(['holdfast-a: Group second needs attention']);
      expect(await told(world, 'second', 'group.diverged')).toEqual([]);
    },
    OPTIONS,
  );

  scenario(
    'adds no message to that of a group that diverges',
    async (world) => {
      await start(world, etcd('first', 20));
      const [member] = await start(world, cattle('second', 1));
      fillDisks(world, 'first');
      await minutes(world, 3);
      await world.api('Group.Freeze', { ID: 'second', Reason: 'audit' });
      world.others.terminate(member);
      await minutes(world, 15);
      expect(topicMessages(world)).toEqual([expect.stringContaining('group second is not converged')]);
    },
    OPTIONS,
  );

  scenario(
    "does not hide another group's failed rollout",
    async (world) => {
      const properties = { Updating: { HealthTimeout: '4m', MaxSurge: 1, MaxUnavailable: 0 } };
      for (const id of ['first', 'second']) {
        await start(world, cattle(id, 1, { properties }));
        await world.commit(cattle(id, 1, { run: { ImageId: 'ami-0bad' }, properties }));
        await minutes(world, 12);
        expect(raisedAlarms(world)).toEqual(['holdfast-a-alarmsrolloutsstuck']);
      }
      await world.api('Group.SetSize', { ID: 'second', Size: 2 });
      await minutes(world, 5);
      expect(topicMessages(world)).toEqual([
        expect.stringMatching(/group second needs attention: rollout failed: .*RolloutsStuck.*'first'/),
      ]);
    },
    OPTIONS,
  );

  scenario(
    "does not hide another group's unreadable backups, and reports them once",
    async (world) => {
      const properties = { Backup: { Every: '15m', Keep: 2, Bucket: 'shop-backups' } };
      const stderr = 'holdfast: it is stored, but cannot be read back\n';
      changeOutputs(world, /backup/, (output) => ({ ...output, exitCode: 68, stderr }));
      await start(world, etcd('first', 20, properties));
      await minutes(world, 5);
      await start(world, etcd('second', 30, properties));
      await minutes(world, 40);
      expect(raisedAlarms(world)).toEqual(['holdfast-a-alarmsbackupslate']);
      expect(topicMessages(world)).toEqual([
        expect.stringMatching(/group second needs attention: backup late: .*BackupsLate.*'first'/),
      ]);
    },
    OPTIONS,
  );
});
