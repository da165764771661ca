import { parameterArn } from './ec2-questions.js';
import { field, text, textList } from './fields.js';
import type { Question } from './policy.js';
import { type Account, arn, type IamWorld } from './world.js';

/**
 * The calls that Parameter Store makes to KMS in its caller's name (KMS Developer Guide, "How AWS Systems Manager Parameter Store uses
 * AWS KMS"). The key `aws/ssm` serves every principal of the account (Systems Manager User Guide, "Restricting decryption of
 * SecureString parameter values"). Any other key needs a statement.
 */
export function kmsQuestions(
  account: Account,
  operation: string,
  input: unknown,
  world: IamWorld,
): Question[] {
  const ask = (action: string, name: string, key: string | undefined): Question => ({
    action,
    resource: key ?? arn(account, 'kms', 'key/aws-ssm'),
    context: {
      'kms:ViaService': `ssm.${account.region}.amazonaws.com`,
      'kms:EncryptionContext:PARAMETER_ARN': parameterArn(account, name),
    },
    isOpenToAccount: key === undefined,
  });
  const [name, path] = [text(input, 'Name'), text(input, 'Path')];
  if (operation === 'PutParameter')
    return text(input, 'Type') === 'SecureString'
      ? [ask('kms:Encrypt', name ?? '', text(input, 'KeyId'))]
      : [];
  if (field(input, 'WithDecryption') !== true) return [];
  const isRead = (it: string) =>
    it === name || textList(input, 'Names').includes(it) || (path !== undefined && it.startsWith(`${path}/`));
  return [...(world.secureStrings?.() ?? [])]
    .filter(([it]) => isRead(it))
    .map(([it, key]) => ask('kms:Decrypt', it, key));
}
