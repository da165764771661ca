import { CloudFormationClient, DescribeStacksCommand } from '@aws-sdk/client-cloudformation';

/** CloudFormation's rate limit is shared with the account's other clients. */
const ATTEMPTS = 8;

export const stackStatusClient = (): CloudFormationClient =>
  new CloudFormationClient({ maxAttempts: ATTEMPTS });

export const stackStatus = async (
  client: CloudFormationClient,
  stackId: string,
): Promise<string | undefined> => {
  const { Stacks = [] } = await client.send(new DescribeStacksCommand({ StackName: stackId }));
  return Stacks[0]?.StackStatus;
};

export const isRollingBack = async (client: CloudFormationClient, stackId: string): Promise<boolean> =>
  (await stackStatus(client, stackId))?.includes('ROLLBACK') ?? false;
