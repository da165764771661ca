import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeInstanceStatusCommand, DescribeInstancesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { DeleteMessageBatchCommand, ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { instanceEventSchema } from '../../lib/config/requests/lambda-events.js';
import { type Clients, errorText } from './clients.js';
import { TRY_TAG } from './names.js';
import type { Delivered, Recorder } from './trail.js';

/** States as an instance goes through them; EC2 is behind while it shows an earlier one than its event. */
const ORDER = ['pending', 'running', 'stopping', 'stopped', 'shutting-down', 'terminated'];
const READ_EVERY_MS = 500;
const LONGEST_READ_MS = 30_000;
const CHECK_EVERY_MS = 3_000;
const LONGEST_CHECK_MS = 900_000;

/** Writes down what AWS tells, until it is stopped; the last events are still taken from the queue then. */
export async function hear(
  { sqs, ec2 }: Pick<Clients, 'sqs' | 'ec2'>,
  { queue, stack }: { readonly queue: string; readonly stack: string },
  trail: Recorder,
  stopped: AbortSignal,
): Promise<void> {
  const looks: Promise<void>[] = [];
  for (let last = false; ; last = stopped.aborted) {
    const { Messages = [] } = await sqs.send(
      new ReceiveMessageCommand({
        QueueUrl: queue,
        MaxNumberOfMessages: 10,
        WaitTimeSeconds: 5,
        MessageSystemAttributeNames: ['SentTimestamp'],
      }),
    );
    for (const { Body = '{}', Attributes } of Messages) {
      const event = Object(JSON.parse(Body));
      const heard = { at: Number(Attributes?.SentTimestamp ?? Date.now()), event };
      const instance: unknown = Object(event.detail)['instance-id'];
      if (typeof instance !== 'string') trail.delivered.push(heard);
      else
        looks.push(
          follow({ ec2, stack, instance, trail, stopped }, heard).catch((error: unknown) => {
            trail.failures.push({ step: `looking at ${instance}`, error: errorText(error) });
          }),
        );
    }
    if (Messages.length > 0) {
      const Entries = Messages.map(({ ReceiptHandle }, index) => ({ Id: String(index), ReceiptHandle }));
      await sqs.send(new DeleteMessageBatchCommand({ QueueUrl: queue, Entries }));
    } else if (last) break;
  }
  await Promise.all(looks);
}

interface Look {
  readonly ec2: EC2Client;
  readonly stack: string;
  readonly instance: string;
  readonly trail: Recorder;
  readonly stopped: AbortSignal;
}

/** Of an instance of this run: how far reads are behind its event, and how long its checks take. Others are nobody's business. */
async function follow(look: Look, heard: Delivered): Promise<void> {
  const { trail, stopped } = look;
  const parsed = instanceEventSchema.safeParse(heard.event).data;
  const told = parsed !== undefined && 'state' in parsed.detail ? parsed.detail.state : 'pending';
  const began = Date.now();
  for (let noted = false; ; ) {
    const seen = await instanceOf(look);
    if (seen !== undefined && !seen.isOurs) return;
    if (seen !== undefined && !noted) {
      trail.delivered.push(heard);
      noted = true;
    }
    if (seen !== undefined && ORDER.indexOf(seen.state) >= ORDER.indexOf(told)) break;
    if (Date.now() - began > LONGEST_READ_MS || stopped.aborted) return;
    await sleep(READ_EVERY_MS);
  }
  trail.readsBehindMs.push(Date.now() - began);
  if (parsed !== undefined && told === 'running') await untilChecked(look, parsed.time);
}

async function instanceOf({
  ec2,
  instance,
  stack,
}: Look): Promise<{ readonly isOurs: boolean; readonly state: string } | undefined> {
  const { Reservations = [] } = await ec2.send(
    new DescribeInstancesCommand({ Filters: [{ Name: 'instance-id', Values: [instance] }] }),
  );
  const found = Reservations[0]?.Instances?.[0];
  if (found === undefined) return undefined;
  const isOurs = found.Tags?.some(({ Key, Value }) => Key === TRY_TAG && Value === stack) ?? false;
  return { isOurs, state: found.State?.Name ?? '' };
}

/** DescribeInstanceStatus lists running instances only: one that ended meanwhile is done with. */
async function untilChecked({ ec2, instance, trail, stopped }: Look, ranAt: number): Promise<void> {
  while (!stopped.aborted && Date.now() - ranAt < LONGEST_CHECK_MS) {
    const { InstanceStatuses = [] } = await ec2.send(
      new DescribeInstanceStatusCommand({ InstanceIds: [instance] }),
    );
    const status = InstanceStatuses.find(({ InstanceId }) => InstanceId === instance);
    if (status === undefined) return;
    if (status.InstanceStatus?.Status === 'ok' && status.SystemStatus?.Status === 'ok') {
      trail.checksMs.push(Date.now() - ranAt);
      return;
    }
    await sleep(CHECK_EVERY_MS);
  }
}
