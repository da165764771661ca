import { bucketEventSchema, instanceEventSchema } from '../../lib/config/requests/lambda-events.js';
import { CHECK_BURST_BELIEF } from './check-burst.js';
import { DRY_RUN_BELIEFS } from './dry-runs.js';
import { FULL_DISK_BELIEF } from './full-disk.js';
import type { Belief } from './judge.js';
import { LARGE_READ_BELIEFS } from './large-reads.js';
import { deliveredOf, longest, millisecondsTo, secondsOf, secondsUntilEvent, timeOf } from './look-back.js';
import { PET_BELIEFS } from './pet.js';
import { ROOT_VOLUME_BELIEFS } from './root-volume.js';
import { ROUND_TRIP_BELIEFS } from './round-trip.js';
import { SECRET_BELIEFS } from './secrets.js';
import { STOP_PROTECTION_BELIEF } from './stop-protection.js';
import type { Trail } from './trail.js';

/** What Holdfast takes for granted of AWS and a run can see, in the order of its life. */
export const BELIEFS: readonly Belief[] = [
  {
    name: 'functions side by side',
    says: 'the account runs as many functions at once as there are passes side by side',
    source: 'Lambda Developer Guide, "Lambda quotas": 1,000, and fewer in new accounts',
    observed: 'GetAccountSettings',
    expected: { atLeast: 50, unit: '' },
    seen: ({ answers }) => answers.concurrency,
  },
  {
    name: 'deployment',
    says: 'the stack is made within ten minutes',
    source: 'an estimate: an instance profile takes two minutes, documents are made in waves of five',
    observed: 'from `cdk deploy` until it ends',
    expected: { atMost: 600, unit: 's' },
    seen: (trail) => secondsOf(trail, 'deploy'),
  },
  {
    name: 'nothing is throttled',
    says: 'CloudFormation makes all documents of Systems Manager without being refused',
    source: 'Automated Security Response on AWS, change log of 2.0.0: documents were throttled there',
    observed: 'events of the stack that failed or speak of a rate',
    expected: { is: 0 },
    seen: ({ stackEvents }) =>
      stackEvents.length === 0
        ? undefined
        : stackEvents.filter(
            ({ status, reason }) => status.endsWith('_FAILED') || /rate exceeded|throttl/i.test(reason),
          ).length,
  },
  {
    name: 'template',
    says: 'CloudFormation gives the template back as it was sent',
    source: 'seen by others: characters beyond ASCII come back as "?", and `cdk diff` then shows them',
    observed: 'GetTemplate, beside what was synthesised',
    expected: { is: 'the same' },
    seen: ({ answers }) => answers.template,
  },
  {
    name: 'an old text again',
    says: 'Systems Manager takes a text for a document that was its text before, as a roll-back sends it',
    source:
      'Systems Manager API Reference, UpdateDocument, `DuplicateDocumentContent`: "matches another document"',
    observed: 'CreateDocument and UpdateDocument with the texts old, new, old',
    expected: 'open question',
    seen: ({ answers }) => answers.oldTextAgain,
  },
  {
    name: 'first answer',
    says: 'the group API answers its first call, a cold start, within five seconds',
    source: 'an estimate from the size of the function',
    observed: '`group ls`, right after the deployment',
    expected: { atMost: 5, unit: 's' },
    seen: (trail) => secondsOf(trail, 'first answer'),
  },
  {
    name: 'new group',
    says: 'a group of two is healthy within five minutes',
    source: 'EC2 User Guide, "Status checks": some minutes of `initializing`, without a bound',
    observed: 'from `group commit` until `group wait` ends',
    expected: { atMost: 300, unit: 's' },
    seen: (trail) => secondsOf(trail, 'create'),
  },
  {
    name: 'status checks',
    says: 'an instance passes its status checks within five minutes, half of the usual grace',
    source: 'EC2 User Guide, "Status checks": no bound is named',
    observed: 'DescribeInstanceStatus every few seconds, from the event `running` on; the longest',
    expected: { atMost: 300, unit: 's' },
    seen: ({ checksMs }) => longest(checksMs),
  },
  {
    name: 'tags at launch',
    says: 'volumes and network interfaces carry the tag of the control plane',
    source: 'EC2 API Reference, RunInstances, `TagSpecification`',
    observed: 'DescribeVolumes and DescribeNetworkInterfaces; how many of the group are without it',
    expected: { is: 0 },
    seen: ({ answers }) => answers.untagged,
  },
  {
    name: 'events are quick',
    says: "EC2's events arrive within ten seconds",
    source: 'EventBridge User Guide, "Events from AWS services": near real time, best effort',
    observed: "an event's `time` and when our queue got it; the longest",
    expected: { atMost: 10, unit: 's' },
    seen: (trail) =>
      longest(deliveredOf(trail, 'EC2 ').map(({ at, event }) => millisecondsTo(timeOf(event), at))),
  },
  {
    name: 'events of EC2 have this shape',
    says: 'instance-changed can read every event of EC2',
    source: 'EC2 User Guide, "Automate Amazon EC2 using EventBridge"',
    observed: 'events in our queue that its parser refuses',
    expected: { is: 0 },
    seen: (trail) => unreadable(trail, 'EC2 ', (event) => instanceEventSchema.safeParse(event).success),
  },
  {
    name: 'events of S3 have this shape',
    says: 'config-uploaded can read every event of the bucket',
    source: 'S3 User Guide, "EventBridge event message structure"',
    observed: 'events in our queue that its parser refuses',
    expected: { is: 0 },
    seen: (trail) => unreadable(trail, 'Object ', (event) => bucketEventSchema.safeParse(event).success),
  },
  {
    name: 'reads run behind events',
    says: 'DescribeInstances shows what an event said within seven seconds, which is what a pass waits for',
    source: 'EC2 API Reference, "Eventual consistency": no bound is named',
    observed: 'DescribeInstances from the arrival of each event on; the longest',
    expected: { atMost: 7, unit: 's' },
    seen: ({ readsBehindMs }) => longest(readsBehindMs),
  },
  {
    name: 'a loss is answered',
    says: 'a replacement is ordered within ten seconds after an instance was terminated by hand',
    source: 'our own bench: within a second of the event',
    observed: 'from TerminateInstances to the event `launch.ordered`',
    expected: { atMost: 10, unit: 's' },
    seen: (trail) => secondsUntilEvent(trail, 'replace', 'launch.ordered'),
  },
  {
    name: 'replacement',
    says: 'a terminated instance is replaced, and the new one healthy, within six minutes',
    source: 'an estimate from the two above',
    observed: 'from TerminateInstances until the group is whole',
    expected: { atMost: 360, unit: 's' },
    seen: (trail) => secondsOf(trail, 'replace'),
  },
  {
    name: 'ExpiresAfter',
    says: "a command can be delivered until its delivery timeout plus its document's timeout have passed",
    source: 'Systems Manager User Guide, "Understanding command statuses"',
    observed: 'seconds until `ExpiresAfter` of a SendCommand with timeouts of 30 s and 3,600 s',
    expected: { is: 3_630 },
    seen: ({ answers }) => answers.expiresAfterSeconds,
  },
  {
    name: 'ended nodes are called Online',
    says: 'Systems Manager calls a node Online after its instance has ended',
    source: 'amazon-ssm-agent, `DefaultSsmHealthFrequencyMinutes`: a ping every five minutes',
    observed: 'DescribeInstanceInformation, while the instance is shutting down',
    expected: { is: 'Online' },
    seen: ({ answers }) => answers.pingAfterEnd,
  },
  {
    name: 'commands to ended nodes',
    says: 'SendCommand refuses an instance that is shutting down by this name',
    source: 'Systems Manager API Reference, SendCommand, `InvalidInstanceId`',
    observed: 'SendCommand of an `echo`, while the instance is shutting down',
    expected: { is: 'InvalidInstanceId' },
    seen: ({ answers }) => answers.commandAfterEnd,
  },
  {
    name: 'upload',
    says: 'an uploaded document is committed within 30 seconds',
    source: 'S3 User Guide, "Using EventBridge": no bound is named',
    observed: 'from PutObject until `results/` says so',
    expected: { atMost: 30, unit: 's' },
    seen: ({ answers }) => answers.uploadSeconds,
  },
  {
    name: 'state machines',
    says: 'every execution of both state machines succeeds',
    source: 'Step Functions Developer Guide, "JSONata"; `startExecution.sync:2`',
    observed: 'ListExecutions after a roll; how many did not',
    expected: { is: 0 },
    seen: ({ answers }) => answers.executionsFailed,
  },
  {
    name: 'roll',
    says: 'how long a rolling update of two instances takes, one at a time',
    source: 'nobody can know: it is as long as AWS needs to boot and check two instances',
    observed: 'from the upload until the group is whole',
    expected: 'open question',
    seen: (trail) => secondsOf(trail, 'roll'),
  },
  {
    name: 'schedule',
    says: 'a rule of one minute never leaves out two',
    source: 'EventBridge User Guide, "Schedule expressions": within the minute, not to the second',
    observed: 'the longest time between two events of such a rule',
    expected: { atMost: 120, unit: 's' },
    seen: (trail) => {
      const times = deliveredOf(trail, 'Scheduled Event').map(({ event }) => timeOf(event));
      return longest(times.slice(1).map((time, index) => millisecondsTo(times[index] ?? time, time)));
    },
  },
  {
    name: 'SweepMissing',
    says: 'this alarm goes off at the first deployment, because it has no data yet',
    source: 'CloudWatch User Guide, "Configuring how alarms treat missing data": `breaching`',
    observed: 'states of the alarm on EventBridge, in their order',
    expected: 'open question',
    seen: (trail) => alarmStates(trail, (name) => name.includes('SweepMissing')),
  },
  {
    name: 'other alarms',
    says: 'no other alarm goes off: no function fails, no call is denied, no message is given up',
    source: 'the Service Authorization Reference, which the policies were read against',
    observed: 'alarms on EventBridge that changed to ALARM',
    expected: { is: 'none' },
    seen: (trail) => alarmed(trail, (name) => !name.includes('SweepMissing')),
  },
  CHECK_BURST_BELIEF,
  ...ROUND_TRIP_BELIEFS,
  ...DRY_RUN_BELIEFS,
  ...LARGE_READ_BELIEFS,
  ...ROOT_VOLUME_BELIEFS,
  ...SECRET_BELIEFS,
  STOP_PROTECTION_BELIEF,
  FULL_DISK_BELIEF,
  {
    name: 'commit after idle minutes',
    says: 'a commit succeeds at its first attempt after the API has only answered reads for ten minutes',
    source: 'Lambda Developer Guide, "Best practices": Lambda purges idle connections',
    observed: 'two commits, `--idle-minutes` apart',
    expected: { is: 'committed' },
    seen: ({ answers }) => answers.commitAfterIdle,
  },
  {
    name: 'end of a group',
    says: 'a group is destroyed within five minutes',
    source: 'EC2 API Reference, TerminateInstances: no bound is named; two looks, a minute apart, are ours',
    observed: 'from `group destroy` until `group wait --destroyed` ends',
    expected: { atMost: 300, unit: 's' },
    seen: (trail) => secondsOf(trail, 'destroy'),
  },
  ...PET_BELIEFS,
  {
    name: 'nothing is left',
    says: 'the stacks go without complaint, and nothing of them is left',
    source: 'CloudFormation Template Reference, `DeletionPolicy`',
    observed: 'stacks, instances, alarms and parameters of our name after the teardown',
    expected: { is: 'nothing' },
    seen: ({ answers }) => answers.left,
  },
];

const unreadable = (
  trail: Trail,
  kind: string,
  isReadable: (event: object) => boolean,
): number | undefined => {
  const events = deliveredOf(trail, kind);
  return events.length === 0 ? undefined : events.filter(({ event }) => !isReadable(event)).length;
};

interface AlarmDetail {
  readonly alarmName?: string;
  readonly state?: { readonly value?: string };
}

const alarms = (trail: Trail, wanted: (name: string) => boolean): readonly AlarmDetail[] =>
  deliveredOf(trail, 'CloudWatch Alarm')
    .map(({ event }): AlarmDetail => Object(event.detail))
    .filter(({ alarmName = '' }) => wanted(alarmName));

const alarmStates = (trail: Trail, wanted: (name: string) => boolean): string | undefined =>
  alarms(trail, wanted)
    .map(({ state }) => state?.value)
    .join(', ') || undefined;

/** Not known where CloudWatch told of no alarm at all: each changes at least once, when it is made. */
const alarmed = (trail: Trail, wanted: (name: string) => boolean): string | undefined => {
  if (alarms(trail, () => true).length === 0) return undefined;
  const off = alarms(trail, wanted)
    .filter(({ state }) => state?.value === 'ALARM')
    .map(({ alarmName }) => alarmName);
  return [...new Set(off)].sort().join(', ') || 'none';
};
