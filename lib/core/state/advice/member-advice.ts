import { FAILURE_SERIES_GAP_MINUTES } from '../../member/failure-series.js';
import { GROUP_TAG, STACK_TAG } from '../../member/tags.js';
import type { MemberCauseKind } from '../../problem/cause.js';
import { targetGroupName } from '../../text/target-group-name.js';
import { cliArgumentsToPreserveVolume } from '../../volumes/delete-on-termination.js';
import {
  type AdviceByCause,
  type AdviceContext,
  addDataLossWarning,
  addWarningThatKeepsVolumes,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToDescribeGroup,
  adviceToEditConfig,
  adviceToInspect,
  adviceToListEvents,
  adviceToListUnhealthy,
  adviceToOverrideBreaker,
  adviceToReadBootOutput,
  adviceToRepairSsmAgent,
  adviceToRollBack,
  adviceToRunCommand,
  adviceToTerminateInstance,
  adviceToWait,
  asFollowUpStep,
  type CauseWithAdviceContext,
  ec2CliCommand,
} from './step.js';
import { adviceToFixTargetGroupCheck } from './target-advice.js';

const fixCommonCause = adviceOutsideHoldfast(
  'dependency',
  'fix what the failing instances share, such as a network, a service or the health check',
);

const waitForQuiet = ({ retryAt }: AdviceContext) =>
  asFollowUpStep(
    adviceToWait('the warning ends an hour after the last loss, or with a successful rollout', retryAt),
  );

const waitForStable = asFollowUpStep(
  adviceToWait(`the warning ends after ${FAILURE_SERIES_GAP_MINUTES} minutes without a failure`),
);

const restoreChecks = ({ unreached, instance }: CauseWithAdviceContext<'health-unknown'>) =>
  unreached === undefined
    ? adviceOutsideHoldfast('instance', `fix what the check of ${instance} reports`)
    : adviceOutsideHoldfast(
        'agent',
        `restore the SSM agent, the instance profile or the network of the instances that do not answer (${unreached})`,
      );

/**
 * Returns which EC2 protection blocks a termination. It is stop protection if the cause names a config key, because only that one
 * can be set in a config.
 */
const protectionOf = ({ key }: CauseWithAdviceContext<'termination-refused'>) =>
  key === undefined ? 'termination' : 'stop';

const removeProtection = (it: CauseWithAdviceContext<'termination-refused'>) =>
  addDataLossWarning(
    adviceOutsideHoldfast(
      'protection',
      `remove the ${protectionOf(it)} protection of ${it.resource}`,
      ec2CliCommand(
        it,
        `modify-instance-attribute --instance-id ${it.resource} --no-disable-api-${protectionOf(it)}`,
      ),
    ),
    'the instance may be terminated',
    'its data outside Volumes',
  );

const preserveVolume = (it: CauseWithAdviceContext<'termination-refused'>, device: string) =>
  adviceOutsideHoldfast(
    'volume',
    `clear DeleteOnTermination of ${device} yourself, or allow Holdfast's role ec2:ModifyInstanceAttribute`,
    ec2CliCommand(it, cliArgumentsToPreserveVolume(it.resource, device)),
  );

const replaceEarly = ({
  group,
  instances,
}: CauseWithAdviceContext<'retirement-scheduled' | 'reboot-scheduled'>) =>
  addDataLossWarning(
    adviceToRunCommand(
      `group destroy-instance ${group} ${instances}`,
      'drains and replaces them before that date, within the budget',
    ),
    'new instances can take over',
    'their data outside Volumes',
  );

/**
 * Returns the advice to roll back, marked as risking data loss. A rollback ignores the open circuit breaker, so it terminates the
 * pets and quorum members that the breaker protects.
 */
const rollbackLosingDataStep = (it: AdviceContext) => {
  const step = adviceToRollBack(it);
  return (
    step &&
    it.kept?.breaker !== undefined &&
    addDataLossWarning(
      step,
      'the release is the cause, and its software can be downgraded',
      `the data outside Volumes of each member that it replaces, such as ${it.kept.breaker}`,
    )
  );
};

const openBreakerSteps = (it: CauseWithAdviceContext<'many-failures'>) => [
  !it.canRollBack && adviceToFixTargetGroupCheck(it),
  adviceToListUnhealthy(it),
  it.kept?.breaker === undefined && adviceToRollBack(it),
  it.retryAt !== undefined &&
    it.retryAt > it.now &&
    adviceToWait('repair continues by itself if the stand-ins stay healthy', it.retryAt),
  fixCommonCause,
  rollbackLosingDataStep(it),
  adviceToOverrideBreaker(it),
];

const waitForBreakerToClose = adviceToWait(
  'every member is healthy again, and the breaker closes by itself within ten minutes',
);

export const MEMBER_ADVICE: AdviceByCause<MemberCauseKind> = {
  'members-failing': (it) => [adviceToFixTargetGroupCheck(it), adviceToCheckMembers(it), fixCommonCause],
  'many-failures': (it) => (it.hasRecovered ? [waitForBreakerToClose] : openBreakerSteps(it)),
  'zone-failing': (it) => [
    adviceToListUnhealthy(it),
    it.count > 0 &&
      adviceToRunCommand(
        `evacuate --zone ${it.resource} --reason failing`,
        'moves all groups out of the zone for four hours',
      ),
    adviceOutsideHoldfast(
      'zone',
      `fix what the instances in ${it.resource} share, such as a subnet, a route or a NAT gateway`,
    ),
    it.since !== undefined && adviceToOverrideBreaker(it),
  ],
  'one-zone': (it) =>
    it.retryAt === undefined
      ? [
          adviceToEditConfig(
            it,
            'Repair.Rebalance',
            'set it to true, so that members move to the other zones one at a time',
          ),
        ]
      : [
          adviceToListEvents(it),
          adviceToWait('a move is tried an hour after the last failure in the other zone', it.retryAt),
        ],
  'move-refused': (it) => [
    adviceOutsideHoldfast(
      'drain',
      'let its pods move, for example by adding a replica or relaxing their disruption budget',
    ),
    asFollowUpStep(adviceToWait('the next move is tried a day after the failed drain', it.retryAt)),
  ],
  'zone-avoided': (it) => [adviceToWait(`launches use ${it.resource} again`, it.retryAt)],
  'spot-reclaimed': (it) => [
    it.key === undefined
      ? adviceToEditConfig(
          it,
          'Spot',
          'use it instead of InstanceMarketOptions, so that on-demand instances can take over',
        )
      : adviceToEditConfig(it, it.key, 'allow more on-demand instances in place of Spot'),
    adviceToEditConfig(
      it,
      'Instance.Properties.InstanceTypes',
      'allow more instance types, and remove RunInstancesInput.InstanceType',
    ),
  ],
  'failing-young': (it) => [
    adviceToRollBack(it),
    adviceToListEvents(it),
    adviceToReadBootOutput(it),
    adviceToEditConfig(
      it,
      'Instance.Properties',
      'correct or undo what makes instances fail after their boot, here or in Flavor',
    ),
    fixCommonCause,
    waitForQuiet(it),
  ],
  'terminated-young': (it) => [
    adviceOutsideHoldfast(
      'automation',
      `find the tool or person that terminated ${it.instance}${it.plugin === undefined ? ' in CloudTrail' : ''}, and exempt the group`,
    ),
    adviceToListEvents(it),
    waitForQuiet(it),
  ],
  'replaced-young': (it) => [adviceToListEvents(it), adviceToDescribeGroup(it), waitForQuiet(it)],
  'member-flapping': (it) => [
    adviceToInspect(`group events ${it.group} --instance ${it.instance}`, 'shows why it failed'),
    it.offers === undefined
      ? adviceToTerminateInstance(it, 'you cannot repair it in place')
      : adviceOutsideHoldfast(
          'instance',
          `repair ${it.instance} in place, because its cluster cannot lose a member`,
        ),
    waitForStable,
  ],
  'members-flapping': (it) => [
    adviceToListEvents(it),
    it.key !== undefined && adviceToEditConfig(it, it.key, 'raise the size if the members are overloaded'),
    fixCommonCause,
    waitForStable,
  ],
  'repair-disabled': (it) => [
    adviceToListUnhealthy(it),
    adviceToTerminateInstance(it, 'you cannot repair it in place'),
  ],
  'health-unknown': (it) => [
    adviceToCheckMembers(it),
    it.offers === 'call' &&
      adviceOutsideHoldfast(
        'control-plane',
        'fix the call that fails, or wait for its service; the instances may be healthy',
      ),
    it.agent ? adviceToRepairSsmAgent(it.agent) : it.offers !== 'call' && restoreChecks(it),
    it.offers === undefined &&
      adviceToTerminateInstance(it, it.agent ? 'you want it replaced instead' : 'it no longer works'),
    it.offers === 'report' &&
      addDataLossWarning(
        adviceToRunCommand(
          `group report-unhealthy ${it.group} ${it.instance} --now --reason silent`,
          'replaces it without waiting for the others',
        ),
        'you have checked that it no longer works',
        'its data outside Volumes, and its service if it still works',
      ),
  ],
  'managers-unavailable': (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast(
      'managers',
      "restore the cluster's managers: workers are checked through them, and may be healthy",
    ),
  ],
  'check-never-passed': (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast(
      'agent',
      'start the software that the check tests; if an instance does not answer the check at all, let Systems Manager reach it',
    ),
    addDataLossWarning(
      adviceToRunCommand(
        `group restart ${it.group}`,
        'replaces all members with instances of the declared config',
      ),
      'the adopted instances cannot pass the check',
      'their data outside Volumes',
    ),
  ],
  'target-group-missing': (it) => [
    adviceToEditConfig(it, 'Instance.Properties.TargetGroupARNs', `remove or replace ${it.resource}`),
  ],
  // The target state `Target.NotInUse` means that the zone is not enabled, or that no listener uses the target group (ELB API
  // Reference, TargetHealth).
  'target-group-unused': (it) => [
    adviceOutsideHoldfast(
      'load-balancer',
      `enable the zone ${it.zone ?? 'of the instances'} on the load balancer${it.key === undefined ? `, or add a listener rule that forwards to target group ${targetGroupName(it.resource)}` : ''}`,
    ),
    adviceToRollBack(it),
    it.key === undefined
      ? adviceToEditConfig(it, 'Instance.Properties.TargetGroupARNs', `remove or replace ${it.resource}`)
      : adviceToEditConfig(it, it.key, `remove the subnets in ${it.zone ?? 'that zone'}`),
  ],
  'target-group-failing': (it) => [
    adviceOutsideHoldfast(
      'target-group',
      `let Holdfast's role read target group ${targetGroupName(it.resource)} and register targets, and enable its health checks; in an outage of the load balancer's API, wait`,
    ),
    adviceToRollBack(it),
    adviceToEditConfig(
      it,
      'Instance.Properties.TargetGroupARNs',
      `replace ${it.resource} with a target group of instances in the group's VPC`,
    ),
  ],
  'drain-refused': (it) => [
    adviceOutsideHoldfast(
      'iam',
      'allow that action for the role of the function reconcile, or wait until the service accepts calls again',
    ),
    adviceToListEvents(it),
  ],
  'deregistration-refused': (it) => [
    adviceOutsideHoldfast(
      'target-group',
      "allow Holdfast's role elasticloadbalancing:DeregisterTargets on the target group, or wait until the load balancer's API works again",
    ),
    adviceToListEvents(it),
  ],
  // EC2 User Guide, "Delayed instance termination" (EC2 forces it after several hours) and "Methods for terminating an instance".
  'instance-hanging': (it) => {
    const patience = adviceToWait(`Holdfast continues when ${it.plugin ?? 'EC2'} has finished`);
    const skips = it.resource !== undefined && it.plugin === undefined;
    const force = addWarningThatKeepsVolumes(
      adviceOutsideHoldfast(
        'instance',
        `force the termination of ${it.instance}${skips ? ', and skip its shutdown unless it has a Xen type, which refuses that' : ''}`,
        ec2CliCommand(
          it,
          `terminate-instances --instance-ids ${it.instance} --force${skips ? ' --skip-os-shutdown' : ''}`,
        ),
      ),
      'its shutdown makes no progress',
      'the writes that it has not flushed',
    );
    return it.resource === undefined ? [patience, adviceToDescribeGroup(it), force] : [force, patience];
  },
  'instance-stopped': (it) => [
    adviceOutsideHoldfast(
      'instance',
      `start ${it.instance} again`,
      ec2CliCommand(it, `start-instances --instance-ids ${it.instance}`),
    ),
    adviceToDescribeGroup(it),
    adviceToTerminateInstance(it, 'you do not need it'),
  ],
  // A start moves an instance to new hardware (EC2 User Guide, "Instance retirement").
  'retirement-scheduled': (it) => [
    it.key !== undefined &&
      adviceToWait('Holdfast replaces them one at a time, when the window and the budget allow it'),
    adviceToDescribeGroup(it),
    replaceEarly(it),
    addDataLossWarning(
      adviceOutsideHoldfast(
        'instance',
        'to keep a root volume instead, stop and start one instance at a time',
      ),
      'the group can do without it for some minutes',
      'the data on its instance store',
    ),
  ],
  'reboot-scheduled': (it) => [
    adviceToWait(
      'EC2 interrupts them briefly, and Holdfast replaces only those that stay unhealthy',
      it.retryAt,
    ),
    adviceToDescribeGroup(it),
    replaceEarly(it),
  ],
  'instance-retained': (it) => [
    adviceToDescribeGroup(it),
    addDataLossWarning(
      adviceToRunCommand(
        `group destroy-instance ${it.group} ${it.instances}`,
        'terminates the retained instances',
      ),
      'you have saved what the hook was to save',
      'their logs and data',
    ),
  ],
  'termination-refused': (it) => [
    adviceToDescribeGroup(it),
    it.device === undefined ? removeProtection(it) : preserveVolume(it, it.device),
  ],
  'tags-lost': (it) => {
    const { instances, resource: stack, group } = it;
    if (instances === undefined || stack === undefined) return [adviceToDescribeGroup(it)];
    const tags = `Key=${STACK_TAG},Value=${stack} Key=${GROUP_TAG},Value=${group}`;
    return [
      adviceOutsideHoldfast(
        'tags',
        `set the tags ${STACK_TAG}=${stack} and ${GROUP_TAG}=${group} on ${instances}`,
        ec2CliCommand(it, `create-tags --resources ${instances} --tags ${tags}`),
      ),
    ];
  },
  'no-logical-id': (it) => [
    adviceToDescribeGroup(it),
    adviceToTerminateInstance({ ...it, instance: it.resource }, 'you do not need it'),
  ],
  'instance-missing': (it) => [
    adviceToWait(`Holdfast continues when ${it.plugin ?? 'EC2'} lists the instance`),
    adviceToDescribeGroup(it),
    adviceToTerminateInstance(it, 'you know that it is gone'),
  ],
  'duplicate-instance': (it) => [
    adviceToDescribeGroup(it),
    addDataLossWarning(
      adviceOutsideHoldfast('instance', 'delete the duplicate at the provider'),
      'it is not the member in service',
      'its data',
    ),
  ],
};
