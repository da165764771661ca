import { CloudFormationClient, ListStackResourcesCommand } from '@aws-sdk/client-cloudformation';
import { GetDocumentCommand, SSMClient } from '@aws-sdk/client-ssm';
import { mockClient } from 'aws-sdk-client-mock';
import { expect, it } from 'vitest';
import { textsNotTaken } from './document-texts.js';

it('compares a document with the text that CloudFormation joins from the template', async () => {
  const clients = { cloudformation: new CloudFormationClient({}), ssm: new SSMClient({}) };
  const ResourceType = 'AWS::SSM::Document';
  const runCommand = [
    { 'Fn::Join': ['', ["SecretsKey='", { 'Fn::GetAtt': ['Key', 'Arn'] }, "'"]] },
    { 'Fn::Join': ['\n', [{ 'Fn::FindInMap': ['Scripts', 'sh', 'h1'] }, 'new']] },
  ];
  const template = {
    Mappings: { Scripts: { sh: { h1: 'shared' } } },
    Resources: {
      Key: { Type: 'AWS::KMS::Key' },
      Look: { Type: ResourceType, Properties: { Content: { runCommand } } },
    },
  };
  mockClient(clients.cloudformation)
    .on(ListStackResourcesCommand)
    .resolves({
      StackResourceSummaries: [
        Object({ LogicalResourceId: 'Look', PhysicalResourceId: 'look', ResourceType }),
      ],
    });
  mockClient(clients.ssm)
    .on(GetDocumentCommand)
    .callsFake(({ DocumentVersion }) => ({
      Content: JSON.stringify({
        runCommand: [
          "SecretsKey='arn:aws:kms:eu-west-1:000000000000:key/0b1c'",
          `shared\n${DocumentVersion === '$LATEST' ? 'new' : 'old'}`,
        ],
      }),
    }));
  expect(await textsNotTaken(clients, 'Shop', template)).toBe('newest 0, default 1');
});
