import { Aws } from 'aws-cdk-lib';
import { Grant, type IGrantable } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import { GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import type { ControlPlane } from '../control-plane.js';
import { acknowledgeWildcards } from './acknowledge.js';
import { INSTANCE_ARN_PATTERN } from './instance-statements.js';

const ssmArn = (account: string, resource: string): string =>
  `arn:${Aws.PARTITION}:ssm:${Aws.REGION}:${account}:${resource}`;

/** The SSM documents for a shell, a command and a forwarded port. The ARNs of AWS's own documents have no account. */
const DOCUMENTS = [
  ssmArn(Aws.ACCOUNT_ID, 'document/SSM-SessionManagerRunShell'),
  ssmArn('', 'document/AWS-StartInteractiveCommand'),
  ssmArn('', 'document/AWS-StartPortForwardingSession'),
];

// biome-ignore lint/suspicious/noTemplateCurlyInString: IAM replaces this policy variable.
const CALLER = '${aws:userid}';
const SESSIONS = ssmArn(Aws.ACCOUNT_ID, 'session/*');
const OWN_CHANNELS = ssmArn(Aws.ACCOUNT_ID, `session/${CALLER}-*`);

/**
 * Allows `holdfast shell` on the instances of one group, with the statements of the Systems Manager User Guide, "Additional sample IAM
 * policies for Session Manager". A document has no tags, so it needs its own statement. The CLI asks the control plane for the instance.
 */
export function grantShell(controlPlane: ControlPlane, groupId: string, grantee: IGrantable): Grant {
  const allow = (actions: string[], resourceArns: string[], StringEquals?: Record<string, string>) =>
    Grant.addToPrincipal({ grantee, actions, resourceArns, conditions: StringEquals && { StringEquals } });
  const grants = [
    allow(['ssm:StartSession'], [INSTANCE_ARN_PATTERN], {
      [`ssm:resourceTag/${STACK_TAG}`]: controlPlane.stackTag,
      [`ssm:resourceTag/${GROUP_TAG}`]: groupId,
    }),
    allow(['ssm:StartSession'], DOCUMENTS),
    allow(['ssmmessages:OpenDataChannel'], [OWN_CHANNELS]),
    allow(['ssm:ResumeSession', 'ssm:TerminateSession'], [SESSIONS], {
      'ssm:resourceTag/aws:ssmmessages:session-id': CALLER,
    }),
  ];
  if (Construct.isConstruct(grantee.grantPrincipal))
    acknowledgeWildcards(grantee.grantPrincipal, [
      {
        resources: [INSTANCE_ARN_PATTERN],
        reason: 'IDs are not known in advance; the statement requires the tags of one group',
      },
      {
        resources: [SESSIONS, OWN_CHANNELS],
        reason: "the statements are limited to the caller's own sessions",
      },
    ]);
  return grants.reduce((all, grant) => all.combine(grant), controlPlane.grantRead(grantee));
}
