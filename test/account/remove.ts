import { setTimeout as sleep } from 'node:timers/promises';
import { DeleteAlarmsCommand, paginateDescribeAlarms } from '@aws-sdk/client-cloudwatch';
import {
  DeleteSnapshotCommand,
  DeleteVolumeCommand,
  paginateDescribeInstances,
  paginateDescribeSnapshots,
  paginateDescribeVolumes,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import {
  DeleteDocumentCommand,
  DeleteParametersCommand,
  paginateGetParametersByPath,
  paginateListDocuments,
} from '@aws-sdk/client-ssm';
import { splitIntoChunks } from '../../lib/core/base/in-flight.js';
import { groupAlarmPrefix } from '../../lib/core/deployment.js';
import { SNAPSHOT_GROUP_TAG, STACK_TAG } from '../../lib/core/member/tags.js';
import { type Clients, errorText } from './clients.js';
import { interfacesOf, removeFreeInterfaces } from './interfaces.js';
import { documentOf, planesOf, productionStackOf, stacksOf, TRY_TAG, watchStackOf } from './names.js';
import { liftGroupProtection } from './protection.js';
import { removeSecurityGroups, securityGroupsOf } from './security-group.js';
import { removeStack, resourcesOf, stackOf } from './stacks.js';
import { liftProtection } from './stop-protection.js';

const LOOK_EVERY_MS = 3_000;
/** The longest wait for instances to terminate, or for their volumes to be detached. */
const LONGEST_WAIT_MS = 900_000;
/** What DeleteParameters takes at most. */
const PARAMETERS = 10;

/** Things of a run, as they are named on AWS. */
export interface Left {
  readonly stacks: readonly string[];
  readonly instances: readonly string[];
  readonly volumes: readonly string[];
  readonly snapshots: readonly string[];
  readonly interfaces: readonly string[];
  readonly securityGroups: readonly string[];
  readonly alarms: readonly string[];
  readonly parameters: readonly string[];
  readonly documents: readonly string[];
}

/** What stands in the account of the runs of this name. */
export async function findLeft(clients: Clients, stack: string): Promise<Left> {
  const names = stacksOf(stack);
  const stacks = await Promise.all(names.map((name) => stackOf(clients.cloudformation, name)));
  const alarms: string[] = [];
  const parameters: string[] = [];
  for (const plane of planesOf(stack)) {
    const AlarmNamePrefix = groupAlarmPrefix(plane);
    for await (const page of paginateDescribeAlarms({ client: clients.cloudwatch }, { AlarmNamePrefix }))
      alarms.push(...(page.MetricAlarms ?? []).flatMap(({ AlarmName }) => AlarmName ?? []));
    for (const Path of [`/holdfast/${plane}/`, `/postgres/${plane}/`])
      for await (const page of paginateGetParametersByPath(
        { client: clients.ssm },
        { Path, Recursive: true },
      ))
        parameters.push(...(page.Parameters ?? []).flatMap(({ Name }) => Name ?? []));
  }
  const documents: string[] = [];
  const named = { Filters: [{ Key: 'Name', Values: [documentOf(stack)] }] };
  for await (const page of paginateListDocuments({ client: clients.ssm }, named))
    documents.push(...(page.DocumentIdentifiers ?? []).flatMap(({ Name }) => Name ?? []));
  return {
    stacks: names.filter((_, index) => stacks[index] !== undefined),
    instances: await instancesOf(clients, stack),
    volumes: (await volumesOf(clients, stack)).map(({ id }) => id),
    snapshots: await snapshotsOf(clients, stack),
    interfaces: (await interfacesOf(clients, stack)).map(({ id }) => id),
    securityGroups: await securityGroupsOf(clients, stack),
    alarms,
    parameters,
    documents,
  };
}

/** `nothing`, or all of it by name. */
export const leftText = ({
  stacks,
  instances,
  volumes,
  snapshots,
  interfaces,
  securityGroups,
  alarms,
  parameters,
  documents,
}: Left): string =>
  [
    ...stacks.map((name) => `stack ${name}`),
    ...instances,
    ...volumes,
    ...snapshots,
    ...interfaces,
    ...securityGroups,
    ...alarms,
    ...parameters,
    ...documents,
  ].join(', ') || 'nothing';

/**
 * Removes all that runs of this name made: first the control plane, which would replace its instances, then the rest. May be repeated.
 * @throws with every failure, after all parts were tried: each of them can cost money.
 */
export async function removeAll(clients: Clients, stack: string): Promise<void> {
  const parts = [
    // A run may have been killed while an instance had stop protection.
    async () => liftProtection(clients.ec2, await instancesOf(clients, stack)),
    // An interface that CloudFormation left behind would keep its security group, and so the stack.
    () => removeFreeInterfaces(clients, stack),
    // Its NAT gateways cost the most.
    () => removeStack(clients, productionStackOf(stack)),
    () => removePlane(clients, stack),
    () => removeLoose(clients, stack),
    () => removeStack(clients, watchStackOf(stack)),
    () => removeVolumes(clients, stack),
    // After the control planes, which take a last set before each termination.
    () => removeSnapshots(clients, stack),
    () => removeFreeInterfaces(clients, stack),
    () => removeSecurityGroups(clients, stack),
  ];
  const failures: unknown[] = [];
  for (const part of parts) await part().catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw new AggregateError(failures, failures.map(errorText).join('; '));
}

/** Before each attempt the stack is at rest, so no rollback can restore the protection. */
const removePlane = (clients: Clients, stack: string): Promise<void> =>
  removeStack(clients, stack, async () => {
    const groups = await resourcesOf(clients.cloudformation, stack, 'Custom::HoldfastGroup');
    // If the control plane does not answer, the deletion reports what is left.
    if (groups.length > 0) await liftGroupProtection(stack).catch(() => undefined);
  });

/** Removes the instances, alarms, parameters and documents, which belong to no stack. */
async function removeLoose(clients: Clients, stack: string): Promise<void> {
  const { instances, alarms, parameters, documents } = await findLeft(clients, stack);
  if (instances.length > 0)
    await clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [...instances] }));
  for (const AlarmNames of splitIntoChunks(alarms, 100))
    await clients.cloudwatch.send(new DeleteAlarmsCommand({ AlarmNames: [...AlarmNames] }));
  for (const Names of splitIntoChunks(parameters, PARAMETERS))
    await clients.ssm.send(new DeleteParametersCommand({ Names: [...Names] }));
  for (const Name of documents) await clients.ssm.send(new DeleteDocumentCommand({ Name }));
}

/** Holdfast deletes no volume, and EC2 detaches one only after its instance has terminated. */
async function removeVolumes(clients: Clients, stack: string): Promise<void> {
  for (const end = Date.now() + LONGEST_WAIT_MS; ; await sleep(LOOK_EVERY_MS)) {
    const volumes = await volumesOf(clients, stack);
    const busy = [
      ...(await instancesOf(clients, stack)),
      ...volumes.flatMap((it) => (it.isBusy ? it.id : [])),
    ];
    if (busy.length === 0) break;
    if (Date.now() > end)
      throw new Error(`still in use after ${LONGEST_WAIT_MS / 60_000} minutes: ${busy.join(', ')}`);
  }
  for (const { id } of await volumesOf(clients, stack))
    await clients.ec2.send(new DeleteVolumeCommand({ VolumeId: id }));
}

async function removeSnapshots(clients: Clients, stack: string): Promise<void> {
  for (const SnapshotId of await snapshotsOf(clients, stack))
    await clients.ec2.send(new DeleteSnapshotCommand({ SnapshotId }));
}

/** The sets of the run's control planes, and the snapshots of its questions, which have their volumes' tags. */
async function snapshotsOf({ ec2 }: Pick<Clients, 'ec2'>, stack: string): Promise<readonly string[]> {
  const planes = planesOf(stack);
  const ofSets = [{ Name: `tag:${SNAPSHOT_GROUP_TAG}`, Values: planes.map((it) => `${it}/*`) }];
  const ofVolumes = [STACK_TAG, TRY_TAG].map((key) => ({ Name: `tag:${key}`, Values: planes }));
  const found = new Set<string>();
  for (const Filters of [ofSets, ofVolumes])
    for await (const { Snapshots = [] } of paginateDescribeSnapshots(
      { client: ec2 },
      { OwnerIds: ['self'], Filters },
    ))
      for (const { SnapshotId = '' } of Snapshots) found.add(SnapshotId);
  return [...found];
}

/** The volumes that are not being deleted, and carry both the control plane's tag and that of this program. */
async function volumesOf({ ec2 }: Pick<Clients, 'ec2'>, stack: string) {
  const Filters = [
    { Name: `tag:${STACK_TAG}`, Values: planesOf(stack) },
    { Name: `tag:${TRY_TAG}`, Values: planesOf(stack) },
    { Name: 'status', Values: ['creating', 'available', 'in-use', 'error'] },
  ];
  const found: { readonly id: string; readonly isBusy: boolean }[] = [];
  for await (const { Volumes = [] } of paginateDescribeVolumes({ client: ec2 }, { Filters }))
    for (const { VolumeId: id = '', State } of Volumes)
      found.push({ id, isBusy: State === 'creating' || State === 'in-use' });
  return found;
}

/** Those that are not terminated, and carry both the control plane's tag and that of this program. */
async function instancesOf({ ec2 }: Pick<Clients, 'ec2'>, stack: string): Promise<readonly string[]> {
  const Filters = [
    { Name: `tag:${STACK_TAG}`, Values: planesOf(stack) },
    { Name: `tag:${TRY_TAG}`, Values: planesOf(stack) },
    { Name: 'instance-state-name', Values: ['pending', 'running', 'stopping', 'stopped', 'shutting-down'] },
  ];
  const found: string[] = [];
  for await (const page of paginateDescribeInstances({ client: ec2 }, { Filters }))
    for (const { Instances = [] } of page.Reservations ?? [])
      found.push(...Instances.flatMap(({ InstanceId }) => InstanceId ?? []));
  return found;
}
