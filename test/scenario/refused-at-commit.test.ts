import { expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { COMMANDS, COMMANDS_WITHOUT_QUORUM } from '../support/cluster-commands.js';
import { petDocument } from '../support/scenario/pet-data.js';
import { scenario } from '../support/scenario/scenario.js';
import {
  deploy,
  destroy,
  ID,
  members,
  OPTIONS,
  planAnswer,
  volume,
  withKeys,
} from '../support/scenario/scenario-losses.js';

const withEbs = (Ebs: Record<string, Json>) =>
  petDocument({ volumes: { data: volume('/srv', { VolumeSize: 20, ...Ebs }) } });

scenario(
  'refuses IOPS and throughput beyond the ratios of EBS, and accepts their limits',
  async (world) => {
    const answer = (Ebs: Record<string, Json>) => planAnswer(world, withEbs(Ebs));
    expect(await answer({ VolumeType: 'io1', Iops: 1_001 })).toContain('raise VolumeSize to 21');
    expect(await answer({ VolumeType: 'io2', Iops: 20_001 })).toContain('20000 IOPS at 20 GiB');
    expect(await answer({ Iops: 10_001 })).toContain('10000 IOPS at 20 GiB');
    expect(await answer({ Throughput: 751 })).toContain('raise Iops to 3004');
    const limits: Record<string, Json>[] = [
      { VolumeType: 'io1', Iops: 1_000 },
      { VolumeType: 'io2', Iops: 20_000 },
      { VolumeSize: 1, Iops: 3_000, Throughput: 750 },
      { Iops: 4_000, Throughput: 1_000 },
    ];
    for (const Ebs of limits) expect(await answer(Ebs)).toBe('accepted');
  },
  OPTIONS,
);

scenario(
  'names the mistake in Backup.Snapshots',
  async (world) => {
    const answer = (Snapshots: Json) =>
      planAnswer(world, petDocument({ properties: { Backup: { Snapshots } } }));
    expect(await answer({ Keep: '7d' })).toContain(
      'must be a number of sets, such as 28 for 7d at 6h, not "7d"',
    );
    expect(await answer(null)).toContain('is empty: set Snapshots to false');
  },
  OPTIONS,
);

scenario(
  'needs Quorum only for a new group of the flavor cluster, and replaces nothing for it',
  async (world) => {
    const unstated = members('cluster', { flavor: COMMANDS_WITHOUT_QUORUM });
    const combo = withKeys(unstated, {
      Flavor: { Plugin: 'combo', Properties: [{ Plugin: 'cluster', Properties: COMMANDS_WITHOUT_QUORUM }] },
    });
    for (const spec of [unstated, combo]) expect(await planAnswer(world, spec)).toContain('needs "Quorum"');
    await deploy(world, members('cluster', { flavor: COMMANDS }));
    const { configHash } = await world.record(ID);
    await deploy(world, unstated);
    expect((await world.record(ID)).configHash).toBe(configHash);
    await world.loseTable();
    await deploy(world, unstated);
    await destroy(world);
    expect(await planAnswer(world, unstated)).toBe('accepted');
  },
  OPTIONS,
);
