import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateVolumeCommand, StopInstancesCommand, type VolumeType } from '@aws-sdk/client-ec2';
import { ListObjectsV2Command } from '@aws-sdk/client-s3';
import { GetParameterCommand, type ParameterType, PutParameterCommand } from '@aws-sdk/client-ssm';
import type { LocalCloud } from '../../lib/local/local-cloud.js';
import type { Program } from './paste-in-shell.js';

/** The commands of the AWS CLI that the manual's recipes use, on the local cloud. Each prints what its `--query` there selects, and a failure throws. */
export const awsCli =
  (cloud: LocalCloud, folder: string, pass: (ms: number) => Promise<unknown>): Program =>
  async (words) => {
    const { ec2, s3, ssm } = cloud.clients('user');
    const option = (name: string) => (words.includes(name) ? (words[words.indexOf(name) + 1] ?? '') : '');
    const commands: Readonly<Record<string, () => Promise<unknown>>> = {
      'ssm get-parameter': async () => {
        const input = { Name: option('--name'), WithDecryption: words.includes('--with-decryption') };
        return (await ssm.send(new GetParameterCommand(input))).Parameter?.Value;
      },
      'ssm put-parameter': async () => {
        const Value = readFileSync(join(folder, option('--value').replace('file://', '')), 'utf8');
        await ssm.send(
          new PutParameterCommand({
            Name: option('--name'),
            Type: option('--type') as ParameterType,
            Value,
            Overwrite: words.includes('--overwrite'),
            ...(words.includes('--key-id') && { KeyId: option('--key-id') }),
          }),
        );
      },
      's3 ls': async () => {
        const [Bucket, ...path] = option('ls').replace('s3://', '').split('/');
        const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket, Prefix: path.join('/') }));
        if (Contents.length === 0) throw new Error(`${option('ls')} has no objects`);
        return Contents.map(({ Key }) => Key).join('\n');
      },
      'ec2 create-volume': async () => {
        const Tags = [...option('--tag-specifications').matchAll(/\{Key=([^,]+),Value=([^}]+)\}/g)].map(
          ([, Key, Value]) => ({ Key, Value }),
        );
        const command = new CreateVolumeCommand({
          SnapshotId: option('--snapshot-id'),
          AvailabilityZone: option('--availability-zone'),
          VolumeType: option('--volume-type') as VolumeType,
          ...(words.includes('--encrypted') && { Encrypted: true }),
          ...(words.includes('--kms-key-id') && { KmsKeyId: option('--kms-key-id') }),
          TagSpecifications: [{ ResourceType: 'volume', Tags }],
        });
        return (await ec2.send(command)).VolumeId;
      },
      'ec2 stop-instances': async () => {
        await ec2.send(new StopInstancesCommand({ InstanceIds: [option('--instance-ids')] }));
      },
      'ec2 wait': async () => {
        const isStopping = () => cloud.ec2.instance(option('--instance-ids'))?.state === 'stopping';
        const isCreating = () =>
          cloud.ec2.volumes().some(({ id, state }) => id === option('--volume-ids') && state === 'creating');
        while (isCreating() || isStopping()) await pass(1_000);
      },
    };
    const command = commands[words.slice(0, 2).join(' ')];
    if (command === undefined) throw new Error(`aws ${words.join(' ')} is not available here`);
    const out = await command();
    return { out: out === undefined ? '' : `${out}\n`, exitCode: 0 };
  };
