import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startReader } from './reader.js';
import { sectionCommands } from './shell-commands.js';

it('restores a pet from a snapshot by the commands of backup.md', async () => {
  const reader = await startReader();
  onTestFinished(reader.stop);
  const { cloud, members } = reader.plane();
  await reader.holdfast(['group', 'commit', 'examples/volumes.yaml', '--wait']);
  const isOfPet = ({ tags }: { tags: Readonly<Record<string, string>> }) =>
    tags['infrakit.logical_id'] === '10.0.1.210';
  const pet = () => members('journal').findLast(isOfPet);
  const [old, instance] = [cloud.ec2.volumes().find(isOfPet), pet()];
  const snapshot = cloud.ec2.others.snapshotVolume(old?.id ?? '');
  const commands = sectionCommands('backup.md', 'Restore a pet from a snapshot')
    .replaceAll('vol-0old', old?.id ?? '')
    .replace('snap-0abc', snapshot)
    .replace('i-0abc', instance?.id ?? '')
    .replace('Shop', old?.tags['holdfast.stack'] ?? '');

  expect(await reader.paste(commands, true)).toBe('');

  expect(reader.steps.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  expect(pet()?.id).not.toBe(instance?.id);
  const { volumes } = JSON.parse((await reader.holdfast(['volume', 'ls', 'journal', '--json'])).out);
  const restored = cloud.ec2
    .volumes()
    .filter(isOfPet)
    .filter(({ id }) => id !== old?.id);
  expect(restored).toMatchObject([{ snapshot }]);
  expect(volumes).toContainEqual(expect.objectContaining({ id: restored[0]?.id, instance: pet()?.id }));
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
  const restore = sectionCommands('backup.md', 'Restore a pet from a snapshot');
  const swap = restore
    .slice(restore.indexOf('NEW='))
    .replace('snap-0abc', `$SNAPSHOT --encrypted --kms-key-id ${KEY}`)
    .replace('npx holdfast group wait', 'npx holdfast thaw journal\n$&');
  const commands = `${sectionCommands('backup.md', "Encrypt a pet's volume")}${swap}`
    .replaceAll('vol-0old', old?.id ?? '')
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
