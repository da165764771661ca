import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { DocumentKind } from '../documents.js';
import type { SharedResources } from '../foundation.js';
import { parameterArn } from '../node-role.js';
import type { JustifiedWildcard } from './acknowledge.js';
import { INSTANCE_ARN_PATTERN, ownedResourceCondition } from './instance-statements.js';

/**
 * Returns the ARN pattern of the parameters that cluster nodes share. The control plane reads their names, and never the values of
 * secrets.
 */
const clusterParameters = (stackTag: string): string => parameterArn(`/holdfast/${stackTag}/*`);

/** Allows a function to run Holdfast's documents on members, read the results, and list a cluster's parameters. */
export const nodeCommandStatements = (
  { stackTag, documents }: Pick<SharedResources, 'stackTag' | 'documents'>,
  kind: DocumentKind,
): PolicyStatement[] => {
  const { arns } = documents.of(kind);
  if (arns.length === 0) return [];
  return [
    new PolicyStatement({
      sid: 'CommandDocuments',
      actions: ['ssm:SendCommand'],
      resources: [...arns],
    }),
    new PolicyStatement({
      sid: 'CommandMembers',
      actions: ['ssm:SendCommand'],
      resources: [INSTANCE_ARN_PATTERN],
      conditions: ownedResourceCondition(stackTag, 'ssm:resourceTag'),
    }),
    new PolicyStatement({
      sid: 'CommandAnswers',
      actions: ['ssm:DescribeInstanceInformation', 'ssm:GetCommandInvocation', 'ssm:ListCommandInvocations'],
      resources: ['*'],
    }),
    // Secrets are returned encrypted, and every function is denied their decryption.
    new PolicyStatement({
      sid: 'ClusterParameters',
      actions: ['ssm:GetParametersByPath'],
      resources: [clusterParameters(stackTag)],
    }),
  ];
};

/** Allows deleting cluster parameters. A cluster's are deleted with its last founding group, and a member's with the member. */
export const parameterDeletionStatement = ({ stackTag }: Pick<SharedResources, 'stackTag'>) =>
  new PolicyStatement({
    sid: 'EndClusters',
    actions: ['ssm:DeleteParameters'],
    resources: [clusterParameters(stackTag)],
  });

export const nodeCommandWildcards = ({
  stackTag,
  documents,
}: Pick<SharedResources, 'stackTag' | 'documents'>): readonly JustifiedWildcard[] => [
  {
    resources: documents.of('all').arns.filter((it) => it.endsWith('*')),
    reason: 'all documents of this control plane, whose names begin with its unique ID',
  },
  {
    resources: [INSTANCE_ARN_PATTERN],
    reason: 'IDs are not known in advance; the statement requires the tags of this control plane',
  },
  { resources: ['*'], reason: 'reading Run Command results has no resource-level permissions' },
  {
    resources: [clusterParameters(stackTag)],
    reason: 'users choose the names of their clusters; the path belongs to this control plane',
  },
];
