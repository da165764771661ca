import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { GetParameterCommand, PutParameterCommand } from '@aws-sdk/client-ssm';
import { Key } from 'aws-cdk-lib/aws-kms';
import { expect, it, onTestFinished } from 'vitest';
import { Software } from '../../lib/index.js';
import { templateOf } from '../support/cdk-assembly.js';
import { membersOf, pet, statefulApp } from '../support/stateful-app.js';
import { logicalIdOf } from '../support/synthesized.js';
import { testFolder } from '../support/test-folder.js';
import { awsCli } from './aws-cli.js';
import { fencedUnder } from './markdown.js';
import { pasteInShell } from './paste-in-shell.js';
import { startReader } from './reader.js';

const PAGE = readFileSync(new URL('../../docs/reference/security.md', import.meta.url), 'utf8');
const SECRETS = ['password', 'app-password', 'admin-password', 'ca.pem'];

it("lets PostgreSQL's members and its client decrypt the key with the manual's line, and nobody else", () => {
  const { stack, group } = statefulApp();
  const etcd = group('etcd');
  const software = Software.postgres({ version: 17, etcd, database: 'shop' });
  const postgres = group('postgres', { software, members: membersOf(3, 20) });
  const client = group('client', pet());
  const [line] = fencedUnder(PAGE, 'PostgreSQL', 'ts');
  runInThisContext(`(postgres, client, key) => { ${line} }`)(postgres, client, new Key(stack, 'Secrets'));
  const decrypting = Object.values(templateOf(stack).Resources)
    .filter(
      (it) => it.Type === 'AWS::IAM::Policy' && /"kms:Decrypt".*?"Secrets\w{8}"/.test(JSON.stringify(it)),
    )
    .flatMap(({ Properties }) => Object(Properties?.Roles));
  expect(decrypting).toEqual([postgres, client].map(({ role }) => ({ Ref: logicalIdOf(role) })));
});

it("puts new values of all PostgreSQL's secrets under the key, and never drops a CA that is in use", async () => {
  const reader = await startReader();
  onTestFinished(reader.stop);
  const { cloud } = reader.plane();
  const { ssm } = cloud.clients('user');
  const nameOf = (name: string) => `/postgres/Db/postgres/${name}`;
  const read = async (name: string) =>
    (await ssm.send(new GetParameterCommand({ Name: nameOf(name), WithDecryption: true }))).Parameter
      ?.Value ?? '';
  for (const name of SECRETS)
    await ssm.send(new PutParameterCommand({ Name: nameOf(name), Type: 'SecureString', Value: 'old CA' }));
  await ssm.send(new PutParameterCommand({ Name: nameOf('ca.crt'), Type: 'String', Value: 'old CA' }));
  const underKey: string[] = [];
  const aws = awsCli(cloud, reader.folder, async () => undefined);

  await pasteInShell(
    fencedUnder(PAGE, 'PostgreSQL', 'bash').join(''),
    { folder: reader.folder, call: testFolder() },
    {
      holdfast: reader.holdfast,
      sleep: async () => undefined,
      aws: async (words) => {
        const result = await aws(words);
        if (words.join(' ').endsWith('--type SecureString --key-id alias/secrets'))
          underKey.push(words[words.indexOf('--name') + 1] ?? '');
        // `patroni-secrets` stops if `ca.crt` lacks the certificate of `ca.pem`.
        const issuer = (await read('ca.pem')).replace(/^[\s\S]*(?=-----BEGIN CERTIFICATE)/, '');
        expect(await read('ca.crt')).toContain(issuer);
        return result;
      },
    },
  );

  expect(underKey).toEqual(SECRETS.map(nameOf));
  for (const name of SECRETS.slice(0, 3)) expect(await read(name)).toMatch(/^[\da-f]{48}$/);
  const trusted = await read('ca.crt');
  expect(trusted).not.toContain('old CA');
  const ca = new X509Certificate(trusted);
  expect([ca.ca, ca.checkPrivateKey(createPrivateKey(await read('ca.pem')))]).toEqual([true, true]);
});
