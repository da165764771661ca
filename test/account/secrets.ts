import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { DescribeKeyCommand } from '@aws-sdk/client-kms';
import { GetParameterCommand, PutParameterCommand } from '@aws-sdk/client-ssm';
import type { Belief } from './judge.js';
import { type Life, membersOf, step } from './life.js';
import { documentOf, questionPathOf } from './names.js';
import { type Asked, ask, askByDocument, onlineNode } from './questions.js';
import { runScript } from './run-script.js';
import { outputOf } from './stacks.js';

const SCRIPT = fileURLToPath(new URL('../../examples/encrypt-again.sh', import.meta.url));
const VALUE = 'not-a-real-secret';
const run = promisify(execFile);

/** A script for a node with the AWS CLI, which prints for each parameter `read`, or the name of the error. */
export const readingScript = (region: string, names: readonly string[]): string =>
  `for name in ${names.join(' ')}; do
  said=$(aws ssm get-parameter --region ${region} --name "$name" --with-decryption --query Parameter.Value --output text 2>&1)
  if [ "$said" = ${VALUE} ]; then echo read; else echo "$said" | sed -n 's/.*An error occurred (\\([A-Za-z]*\\)).*/\\1/p'; fi
done`;

/** The outcomes that `readingScript` has printed. A denial is the expected answer, so it must not read as one of the run's own. */
export const outcomesOf = (stdout: string): string =>
  stdout.trim().replaceAll('AccessDeniedException', 'refused').split('\n').join(', ') || 'no answer';

/**
 * Lets an instance of `web` read secrets of a cluster that is not its own. Its role may read their parameters, as with
 * AmazonSSMManagedInstanceCore, and has no statement for KMS.
 */
export const askOfSecrets = (life: Life): Promise<void> =>
  step(
    life,
    'secrets',
    'an unrelated instance reads secrets, before and after encrypt-again.sh',
    async () => {
      const { clients, plane, stack, signal, trail } = life;
      const { ssm } = clients;
      const [closed, open] = [
        `${questionPathOf(stack)}/manager-token`,
        `${questionPathOf(stack)}/worker-token`,
      ];
      const region = await ssm.config.region();
      const readByNode = async (...names: readonly string[]) => {
        const node = await onlineNode(ssm, await membersOf(plane, 'web'));
        if (node === undefined) return undefined;
        const wait = (ms: number) => sleep(ms, undefined, { signal });
        const { answer } = await runScript(ssm, documentOf(stack), node, readingScript(region, names), wait);
        return outcomesOf(answer.kind === 'done' ? answer.output.stdout : '');
      };
      await askByDocument(life, 'unrelatedRole', async () => {
        const KeyId = await outputOf(clients.cloudformation, stack, 'SecretsKey');
        await ssm.send(new PutParameterCommand({ Name: closed, Type: 'SecureString', Value: VALUE, KeyId }));
        await ssm.send(new PutParameterCommand({ Name: open, Type: 'SecureString', Value: VALUE }));
        return readByNode(closed, open);
      });
      if (trail.answers.unrelatedRole === undefined) return;
      const hasTools = await run('bash', ['-c', 'type aws jq']).then(
        () => true,
        () => false,
      );
      if (!hasTools)
        return void trail.skipped.push({
          step: 'encrypt-again.sh',
          why: 'it needs bash, the AWS CLI and jq',
        });
      await ask(life, 'encryptAgain', async () => {
        await run('bash', [SCRIPT, stack, '--region', region], { signal });
        const { Parameter } = await ssm.send(new GetParameterCommand({ Name: open, WithDecryption: true }));
        return Parameter?.Value === VALUE ? 'the same value' : 'another value';
      });
      if (trail.answers.encryptAgain !== undefined)
        await askByDocument(life, 'afterEncryptAgain', () => readByNode(open, `${open}:1`));
    },
  );

/** Asks for the state of the run's key, once its stack is deleted. */
export const askOfDeletedKey = (asked: Pick<Asked, 'clients' | 'trail'>, KeyId: string): Promise<void> =>
  ask(
    asked,
    'keyAfterRemoval',
    async () => (await asked.clients.kms.send(new DescribeKeyCommand({ KeyId }))).KeyMetadata?.KeyState,
  );

export const SECRET_BELIEFS: readonly Belief[] = [
  {
    name: 'unrelated role',
    says: "a role that may read parameters is refused a secret under the control plane's key, and reads one under aws/ssm",
    source: 'Systems Manager User Guide, "Restricting decryption of SecureString parameter values"',
    observed: 'GetParameter of both on an instance',
    expected: { is: 'refused, read' },
    seen: ({ answers }) => answers.unrelatedRole,
  },
  {
    name: 'encrypt-again.sh',
    says: 'the script closes a secret, and keeps its value',
    source: 'Systems Manager API Reference, PutParameter: it does not say whether `KeyId` needs `Type`',
    observed: 'the exit code of the script, and GetParameter',
    expected: { is: 'the same value' },
    seen: ({ answers }) => answers.encryptAgain,
  },
  {
    name: 'history of a secret',
    says: 'that role can then read neither the secret nor its first version',
    source: 'Systems Manager API Reference, ParameterMaxVersionLimitExceeded: 100 versions are kept',
    observed: 'GetParameter of NAME and NAME:1 on an instance',
    expected: { is: 'refused, ParameterVersionNotFound' },
    seen: ({ answers }) => answers.afterEncryptAgain,
  },
  {
    name: 'key of the run',
    says: "the deletion of the stack schedules that of the run's key",
    source: 'CloudFormation Template Reference, AWS::KMS::Key, `PendingWindowInDays`',
    observed: 'DescribeKey after the removal',
    expected: { is: 'PendingDeletion' },
    seen: ({ answers }) => answers.keyAfterRemoval,
  },
];
