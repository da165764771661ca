import type { Belief } from './judge.js';
import {
  deliveredOf,
  secondsFromWarning,
  secondsOf,
  secondsOfNotice,
  secondsUntilEvent,
  timeOf,
} from './look-back.js';
import { RESTORE_BELIEFS } from './pet.js';
import { PRODUCTION_BELIEFS } from './production.js';
import { PROTECTION_BELIEF } from './protection.js';
import { SNAPSHOT_QUESTIONS } from './snapshot-questions.js';
import { GROWTH_BELIEFS } from './volume-growth.js';

/** What only `--full` can see, in the order of its life. */
export const MORE_BELIEFS: readonly Belief[] = [
  {
    name: 'ID of a cancelled Create',
    says: 'CloudFormation deletes a custom resource whose creation it has cancelled under an invented physical ID',
    source: 'README of aws-cdk-lib/custom-resources, "Important cases to handle"',
    observed: 'DescribeStackEvents after CancelUpdateStack',
    expected: { is: 'STACK-LOGICALID-SUFFIX' },
    seen: ({ answers }) => answers.idAfterCancel,
  },
  {
    name: 'cancelled Create',
    says: 'that Delete has the properties of the Create, so the rollback terminates the instances of the group',
    source: 'our own tests of the handler',
    observed: 'DescribeInstances after the rollback',
    expected: { is: 0 },
    seen: ({ answers }) => answers.instancesAfterCancel,
  },
  ...GROWTH_BELIEFS,
  ...SNAPSHOT_QUESTIONS,
  {
    name: 'target group',
    says: 'an instance is healthy in a target group within six minutes after its group was committed',
    source:
      'Elastic Load Balancing, "Health checks for Network Load Balancer target groups": no bound for the first',
    observed: 'from `group commit` until `group wait` ends',
    expected: { atMost: 360, unit: 's' },
    seen: (trail) => secondsOf(trail, 'balanced'),
  },
  {
    name: 'loss behind a load balancer',
    says: 'a terminated target is replaced, and the new one healthy, within eight minutes',
    source: 'an estimate from the one above',
    observed: 'from TerminateInstances until the group is whole',
    expected: { atMost: 480, unit: 's' },
    seen: (trail) => secondsOf(trail, 'balanced loss'),
  },
  {
    name: 'no target is left',
    says: 'instances of a destroyed group are in no target group any more',
    source: 'Elastic Load Balancing API Reference, DeregisterTargets',
    observed: 'DescribeTargetHealth after `group wait --destroyed`',
    expected: { is: 0 },
    seen: ({ answers }) => answers.targetsLeft,
  },
  {
    name: 'Spot',
    says: 'a Spot instance is healthy within six minutes; an account without the role for Spot refuses it',
    source: 'EC2 User Guide, "Service-linked role for Spot Instance requests"',
    observed: 'from `group commit` until `group wait` ends',
    expected: { atMost: 360, unit: 's' },
    seen: (trail) => secondsOf(trail, 'spot'),
  },
  {
    name: 'Spot with a customer key',
    says: 'whether RunInstances on Spot can use a customer managed key without a grant for AWSServiceRoleForEC2Spot',
    source: 'the EC2 User Guide demands that grant, and does not say whether RunInstances is exempt',
    observed: 'a group whose disk has a key of `volumeKeys`',
    expected: 'open question',
    seen: ({ answers }) => answers.spotWithKey,
  },
  {
    name: 'notice of an interruption',
    says: 'EC2 announces two minutes before that it takes a Spot instance back',
    source: 'EC2 User Guide, "Spot Instance interruption notices": best effort',
    observed: "from the warning's `time` to that of the event `shutting-down`",
    expected: { atLeast: 110, unit: 's' },
    seen: secondsOfNotice,
  },
  {
    name: 'advice to rebalance',
    says: 'whether EC2 also advises to rebalance, and when',
    source:
      'EC2 User Guide, "EC2 instance rebalance recommendations": before the warning, with it, or not at all',
    observed: 'events of both kinds in our queue, in the order of their `time`',
    expected: 'open question',
    seen: (trail) =>
      [...deliveredOf(trail, 'EC2 Spot'), ...deliveredOf(trail, 'EC2 Instance Rebalance')]
        .sort((a, b) => timeOf(a.event) - timeOf(b.event))
        .map(({ event }) => (String(event['detail-type']).includes('Spot') ? 'warning' : 'advice'))
        .join(', ') || undefined,
  },
  {
    name: 'interrupted instance',
    says: 'its replacement is ordered within ten seconds after the warning, and not after its end',
    source: 'our own tests: within a second of the event',
    observed: "from the warning's `time` to the event `launch.ordered`",
    expected: { atMost: 10, unit: 's' },
    seen: (trail) => secondsFromWarning(trail, 'launch.ordered'),
  },
  {
    name: 'new ensemble',
    says: 'three members of etcd are founded within fifteen minutes',
    source: 'an estimate: each boots, installs etcd from Ubuntu, and joins after the one before',
    observed: 'from `group commit` until `group wait` ends',
    expected: { atMost: 900, unit: 's' },
    seen: (trail) => secondsOf(trail, 'etcd'),
  },
  {
    name: 'roll of etcd',
    says: 'how long a rolling update of three members takes',
    source: 'nobody can know: it is as long as AWS needs to boot and check three instances',
    observed: 'from `group commit` until `group wait` ends',
    expected: 'open question',
    seen: (trail) => secondsOf(trail, 'etcd roll'),
  },
  {
    name: 'dead members leave the list',
    says: 'the agent runs the command that takes an ended member out of the list within two minutes',
    source:
      'amazon-ssm-agent, `allowedregexparamvalidator`: it compiles the patterns of parameters by rules of its own',
    observed: 'from TerminateInstances to the event `cluster.tidied`',
    expected: { atMost: 120, unit: 's' },
    seen: (trail) => secondsUntilEvent(trail, 'etcd loss', 'cluster.tidied'),
  },
  {
    name: 'way back',
    says: 'CloudFormation deploys the release before over this one within fifteen minutes',
    source: 'CloudFormation Template Reference, "Update requires" of each property that differs',
    observed: 'from `cdk deploy` until it ends',
    expected: { atMost: 900, unit: 's' },
    seen: (trail) => secondsOf(trail, 'way back'),
  },
  {
    name: 'texts after the way back',
    says: 'which documents keep the newer text, because Systems Manager has seen the older one before',
    source: 'Systems Manager API Reference, UpdateDocument, `DuplicateDocumentContent`',
    observed: 'GetDocument of each document, beside the template; how many differ',
    expected: 'open question',
    seen: ({ answers }) => answers.textsAfterWayBack,
  },
  {
    name: 'loss after the way back',
    says: 'the release before replaces an instance that this one launched, within six minutes',
    source: 'our own tests of both releases on one table',
    observed: 'from TerminateInstances until the group is whole',
    expected: { atMost: 360, unit: 's' },
    seen: (trail) => secondsOf(trail, 'loss after the way back'),
  },
  {
    name: 'upgrade',
    says: 'CloudFormation deploys this release over the one before within fifteen minutes',
    source: 'CloudFormation Template Reference, "Update requires" of each property that differs',
    observed: 'from `cdk deploy` until it ends',
    expected: { atMost: 900, unit: 's' },
    seen: (trail) => secondsOf(trail, 'upgrade'),
  },
  {
    name: 'texts after the upgrade',
    says: 'whether a document gets its newer text again, and whether that becomes its default version',
    source:
      'CloudFormation Template Reference, AWS::SSM::Document, `UpdateMethod`; others saw that it does not become the default',
    observed: 'GetDocument of each document, beside the template; how many differ',
    expected: 'open question',
    seen: ({ answers }) => answers.textsAfterUpgrade,
  },
  {
    name: 'loss after the upgrade',
    says: 'this release replaces an instance that the one before launched, within six minutes',
    source: 'our own tests of both releases on one table',
    observed: 'from TerminateInstances until the group is whole',
    expected: { atMost: 360, unit: 's' },
    seen: (trail) => secondsOf(trail, 'loss after the upgrade'),
  },
  {
    name: 'StatefulGroup',
    says: 'four members of etcd launch on their reserved interfaces, and the deployment ends within fifteen minutes',
    source: 'an estimate: the interfaces and the role are created, and each member installs etcd and joins',
    observed: 'the time of `cdk deploy`',
    expected: { atMost: 900, unit: 's' },
    seen: (trail) => secondsOf(trail, 'stateful'),
  },
  {
    name: 'shrink of a StatefulGroup',
    says: 'a deployment with one member fewer replaces none of the others',
    source: 'our own tests on the local cloud',
    observed: 'the running members before and after the deployment',
    expected: { is: '3 run, 0 new' },
    seen: ({ answers }) => answers.membersAfterShrink,
  },
  {
    name: 'interface of a removed member',
    says: "CloudFormation's cleanup retries the deletion of an interface until its instance has terminated",
    source: 'an assumption; the manual says to delete the interface if it is wrong',
    observed: 'DescribeNetworkInterfaces after the shrink from four to three',
    expected: { is: 3 },
    seen: ({ answers }) => answers.interfacesAfterShrink,
  },
  PROTECTION_BELIEF,
  ...RESTORE_BELIEFS,
  ...PRODUCTION_BELIEFS,
];
