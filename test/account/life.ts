import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  DescribeInstancesCommand,
  DescribeSubnetsCommand,
  paginateDescribeNetworkInterfaces,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { askCheckBurst } from './check-burst.js';
import { lastAddresses, type Made, webDocument } from './documents.js';
import type { Plane } from './plane.js';
import { type Asked, askOfEnded, askOfInstances, askOfMachines } from './questions.js';
import { askOfRootVolume } from './root-volume.js';
import { askRoundTrips } from './round-trip.js';
import type { Step } from './trail.js';
import { upload } from './upload.js';

/** What steps of a life need. */
export interface Life extends Asked, Made {
  readonly plane: Plane;
  /** Of its stacks. */
  readonly tags: Readonly<Record<string, string>>;
  readonly bucket: string;
  /** The ARN of the account's default EBS key, if the customer manages it. */
  readonly volumeKey?: string;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

const GROUP = 'web';
const LOOK_EVERY_MS = 2_000;
const LONGEST_END_MS = 1_200_000;
const PATIENCE = ['--timeout', '20m'] as const;

/** Notes when a step began and ended. */
export async function step(
  { trail, say, signal }: Pick<Life, 'trail' | 'say' | 'signal'>,
  name: Step,
  line: string,
  act: () => Promise<void>,
): Promise<void> {
  signal.throwIfAborted();
  say(line);
  const times: { from: number; to?: number } = { from: Date.now() };
  trail.steps[name] = times;
  await act();
  times.to = Date.now();
}

/** Until a group is as declared and healthy. */
export const whole = ({ plane }: Life, group = GROUP): Promise<void> =>
  plane.holdfast('group', 'wait', group, ...PATIENCE);

/** Commits a document of one group, and waits until the group is whole. */
export async function commit(life: Life, group: string, text: string): Promise<void> {
  const file = join(life.folder, `${group}.json`);
  writeFileSync(file, text);
  await life.plane.holdfast('group', 'commit', file, '--yes');
  await whole(life, group);
}

interface Place {
  readonly subnet: string;
  readonly addresses: readonly string[];
}

/** Free addresses in the subnet of the first instance of `web`, where its type has capacity. */
export async function placeOf({ clients, plane }: Life, count: number): Promise<Place> {
  const { Reservations = [] } = await clients.ec2.send(
    new DescribeInstancesCommand({ InstanceIds: (await membersOf(plane, GROUP)).slice(0, 1) }),
  );
  const subnet = Reservations[0]?.Instances?.[0]?.SubnetId ?? '';
  const { Subnets = [] } = await clients.ec2.send(new DescribeSubnetsCommand({ SubnetIds: [subnet] }));
  const taken: string[] = [];
  const Filters = [{ Name: 'subnet-id', Values: [subnet] }];
  for await (const page of paginateDescribeNetworkInterfaces({ client: clients.ec2 }, { Filters }))
    for (const { PrivateIpAddresses = [] } of page.NetworkInterfaces ?? [])
      taken.push(...PrivateIpAddresses.flatMap(({ PrivateIpAddress }) => PrivateIpAddress ?? []));
  return { subnet, addresses: lastAddresses(Subnets[0]?.CidrBlock ?? '', count, taken) };
}

/** Terminates a member behind Holdfast's back, and waits until another has taken its place. */
export async function loseOne(
  life: Life,
  group = GROUP,
  meanwhile: (victim: string) => Promise<void> = async () => undefined,
  chosen?: string,
): Promise<void> {
  const victim = chosen ?? (await membersOf(life.plane, group))[0] ?? '';
  await life.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [victim] }));
  await meanwhile(victim);
  await untilGone(life, group, victim);
  await whole(life, group);
}

/** Until Holdfast no longer counts an instance among those that run. @throws when that takes too long. */
export async function untilGone(
  { plane, signal }: Life,
  group: string,
  victim: string,
  longestMs = LONGEST_END_MS,
): Promise<void> {
  for (const end = Date.now() + longestMs; (await membersOf(plane, group)).includes(victim); ) {
    if (Date.now() > end) throw new Error(`${victim} still runs after ${longestMs / 60_000} minutes`);
    await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
}

/** The life of a group, from its commit on. @throws when a step fails; those after it make no sense then. */
export async function play(life: Life): Promise<void> {
  const { plane, trail, signal } = life;
  await step(life, 'create', 'a group of two is committed', () =>
    commit(life, GROUP, webDocument(life, 'hello')),
  );
  await askOfInstances(life, await membersOf(plane, GROUP));
  await askCheckBurst(life, await membersOf(plane, GROUP));
  const [victim = ''] = await membersOf(plane, GROUP);
  await askOfRootVolume(life, victim, () =>
    step(life, 'replace', "an instance is terminated behind Holdfast's back", () =>
      loseOne(life, GROUP, () => askOfEnded(life, victim), victim),
    ),
  );
  await askRoundTrips(life, await membersOf(plane, GROUP));
  await step(life, 'roll', 'another boot script is uploaded, and rolled out', async () => {
    const text = webDocument(life, 'good morning');
    const { bucket } = life;
    trail.answers.uploadSeconds = await upload(life.clients.s3, { bucket, name: 'web.json', text }, signal);
    await whole(life);
  });
  await step(life, 'scale', 'the group is scaled to three and to one', async () => {
    for (const size of ['3', '1']) {
      await plane.holdfast('group', 'scale', GROUP, size, '--yes');
      await whole(life);
    }
  });
}

/** Its end, after a look at what was written down of it. */
export async function end(life: Life): Promise<void> {
  await askOfMachines(life);
  await keepHistory(life, GROUP);
  await step(life, 'destroy', 'the group is destroyed', async () => {
    await destroy(life, GROUP);
    await untilDestroyed(life, GROUP);
  });
}

export async function keepHistory({ plane, trail }: Life, group: string): Promise<void> {
  trail.history.push(...(await plane.call('Group.Events', { ID: group, Limit: 1000 })).Events);
}

/** Begins it. */
export const destroy = ({ plane }: Life, group: string): Promise<void> =>
  plane.holdfast('group', 'destroy', group, '--yes');

export const untilDestroyed = ({ plane }: Life, ...groups: readonly string[]): Promise<void> =>
  plane.holdfast('group', 'wait', ...groups, '--destroyed', ...PATIENCE);

/** Ids of the members that run. */
export const membersOf = async (plane: Plane, group: string): Promise<readonly string[]> =>
  (await plane.call('Group.DescribeGroup', { ID: group })).Instances.flatMap(({ ID, State }) =>
    State === 'running' ? [ID] : [],
  );
