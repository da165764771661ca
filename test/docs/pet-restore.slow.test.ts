import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startReader } from './reader.js';
import { sectionCommands, shellBlocks } from './shell-commands.js';

const PAGE = readFileSync(new URL('../../docs/tasks/backup.md', import.meta.url), 'utf8');

it('backs up and restores a pet by the commands of backup.md', async () => {
  const reader = await startReader();
  onTestFinished(reader.stop);
  const { cloud, members } = reader.plane();
  /** Follows a section in a shell that has the variables of the earlier ones. @returns the snapshot that it has chosen. */
  const follow = async (heading: string) => {
    const section = PAGE.split(/^###? /m).find((it) => it.startsWith(`${heading}\n`)) ?? expect.fail(heading);
    const commands = shellBlocks(section).map(({ text }) => text);
    const script = `. ./variables; ${commands.join('')}echo "SNAPSHOT=$SNAPSHOT" >variables`;
    expect(await reader.paste(script)).toBe('');
    expect(reader.steps.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
    return /snap-\w+/.exec(readFileSync(join(reader.folder, 'variables'), 'utf8'))?.[0];
  };
  const serving = (group: string) => {
    const [pet, ...others] = members(group).filter(({ state }) => state === 'running');
    expect(others).toEqual([]);
    const volume = cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === pet?.id);
    return { image: pet?.imageId, zone: pet?.zone, volume: volume?.id, from: volume?.snapshot };
  };
  writeFileSync(join(reader.folder, 'variables'), 'SNAPSHOT=');

  await follow('Back up a pet');
  const original = serving('builds');
  const manual = await follow('Restore a pet');
  expect(cloud.ec2.volumes().map(({ snapshot }) => snapshot)).toEqual([undefined, manual]);
  expect(serving('builds')).toEqual(original);

  const beforeUpgrade = await follow('After a bad upgrade');
  expect(serving('builds')).toMatchObject({ image: 'ami-0abc', from: beforeUpgrade });
  await follow('In another zone');
  expect(serving('builds')).toMatchObject({ zone: 'eu-west-1b', from: beforeUpgrade });

  const production = serving('builds');
  await follow('A drill, or one lost file');
  const copy = cloud.ec2.volumes().find(({ tags }) => tags['infrakit.group'] === 'drill');
  expect([copy?.snapshot, serving('builds')]).toEqual([beforeUpgrade, production]);
  const [volumes, snapshots] = reader.steps.slice(-2);
  expect([volumes?.out, snapshots?.out]).toEqual([
    expect.stringContaining(`${copy?.id}`),
    expect.stringContaining('snap-'),
  ]);
});

const KEY = 'arn:aws:kms:eu-west-1:123456789012:key/11111111-2222-3333-4444-555555555555';

it("encrypts a pet's volume with its data by the steps of backup.md", async () => {
  const reader = await startReader();
  onTestFinished(reader.stop);
  const { cloud, members } = reader.plane();
  const commit = (ebs: object) => {
    const Volumes = { data: { Mount: '/srv/journal', Ebs: { VolumeSize: 20, ...ebs } } };
    const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
    const Instance = {
      Plugin: 'aws/ec2-instance',
      Properties: { RunInstancesInput, Subnets: ['subnet-1'], Volumes },
    };
    const Properties = {
      Allocation: { LogicalIDs: ['10.0.1.210'] },
      Instance,
      Flavor: { Plugin: 'vanilla' },
    };
    writeFileSync(
      join(reader.folder, 'journal.json'),
      JSON.stringify({ groups: { journal: { Properties } } }),
    );
    return reader.holdfast(['group', 'commit', 'journal.json', '--wait']);
  };
  const encrypted = { KmsKeyId: KEY };
  expect(await commit({ Encrypted: false })).toMatchObject({ exitCode: 0 });
  expect((await commit(encrypted)).err).toContain('backup.md#encrypt-a-pets-volume');
  const [[old], [instance]] = [cloud.ec2.volumes(), members('journal')];
  const commands = sectionCommands('backup.md', "Encrypt a pet's volume")
    .replace('KEY', KEY)
    .replaceAll('i-0abc', instance?.id ?? '')
    .replace('Shop', old?.tags['holdfast.stack'] ?? '');

  expect(await reader.paste(commands, true)).toBe('');

  expect(reader.steps.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  const stated = await commit(encrypted);
  expect([stated.exitCode, stated.err]).toEqual([0, expect.not.stringContaining('not encrypted')]);
  expect(cloud.ec2.volumes().filter(({ id }) => id !== old?.id)).toMatchObject([
    { state: 'in-use', encrypted: true, kmsKey: KEY, holds: 'data', formats: 0 },
  ]);
});
