import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { GetTemplateCommand } from '@aws-sdk/client-cloudformation';
import { DescribeNetworkInterfacesCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { GetAccountSettingsCommand } from '@aws-sdk/client-lambda';
import { paginateListExecutions } from '@aws-sdk/client-sfn';
import {
  CreateDocumentCommand,
  DescribeInstanceInformationCommand,
  SendCommandCommand,
  UpdateDocumentCommand,
} from '@aws-sdk/client-ssm';
import { STACK_TAG } from '../../lib/core/member/tags.js';
import { type Clients, errorName, errorText } from './clients.js';
import { isDenial, unlessDenied } from './denial.js';
import { OWN_OUTPUT, templateIn } from './deploy-app.js';
import { documentOf } from './names.js';
import { eventsOf, resourcesOf } from './stacks.js';
import type { Recorder } from './trail.js';

export interface Asked {
  readonly clients: Clients;
  readonly stack: string;
  readonly folder: string;
  readonly trail: Recorder;
}

/** One question that no life depends on: where it cannot be asked, the report says why. */
export async function ask(
  { trail }: Pick<Asked, 'trail'>,
  name: string,
  answer: () => Promise<string | number | undefined>,
): Promise<void> {
  const step = `question "${name}"`;
  await unlessDenied(trail, step, async () => {
    const told = await answer();
    // Some questions answer with the name of AWS's error.
    if (isDenial(String(told))) throw new Error(String(told));
    if (told !== undefined) trail.answers[name] = told;
  }).catch((error: unknown) => trail.failures.push({ step, error: errorText(error) }));
}

/** A document that runs one script. */
export const running = (script: string) => ({
  Content: JSON.stringify({
    schemaVersion: '2.2',
    description: 'A question of try:aws',
    mainSteps: [{ action: 'aws:runShellScript', name: 'ask', inputs: { runCommand: [script] } }],
  }),
  DocumentFormat: 'JSON' as const,
});

/** Asks a question that sends the run's own document, unless the account denied its creation. */
export const askByDocument: typeof ask = async (asked, name, answer) => {
  const denied = asked.trail.skipped.find(({ step }) => step.includes('oldTextAgain'));
  if (denied === undefined) return ask(asked, name, answer);
  asked.trail.skipped.push({ ...denied, step: `question "${name}"` });
};

/** Of the stack, right after it was made. */
export async function askOfStack(asked: Asked): Promise<void> {
  const { clients, stack, folder, trail } = asked;
  await ask(asked, 'concurrency', async () => {
    const { AccountLimit } = await clients.lambda.send(new GetAccountSettingsCommand({}));
    return AccountLimit?.ConcurrentExecutions;
  });
  await ask(asked, 'template', async () => {
    const { TemplateBody = '' } = await clients.cloudformation.send(
      new GetTemplateCommand({ StackName: stack, TemplateStage: 'Original' }),
    );
    return isDeepStrictEqual(JSON.parse(TemplateBody), templateIn(folder, OWN_OUTPUT))
      ? 'the same'
      : 'another one';
  });
  trail.stackEvents.push(...(await eventsOf(clients.cloudformation, stack)));
  await ask(asked, 'oldTextAgain', () => sendOldTextAgain(clients.ssm, documentOf(stack)));
}

/** A document goes from one text to another and back, as when an upgrade is rolled back. */
async function sendOldTextAgain(ssm: Clients['ssm'], Name: string): Promise<string> {
  const saying = (word: string) => running(`echo ${word}`);
  await ssm.send(new CreateDocumentCommand({ Name, DocumentType: 'Command', ...saying('old') }));
  await ssm.send(new UpdateDocumentCommand({ Name, DocumentVersion: '$LATEST', ...saying('new') }));
  try {
    await ssm.send(new UpdateDocumentCommand({ Name, DocumentVersion: '$LATEST', ...saying('old') }));
    return 'taken';
  } catch (error) {
    return errorName(error);
  }
}

/** Of instances that just came up. */
export async function askOfInstances(asked: Asked, instances: readonly string[]): Promise<void> {
  const { ec2 } = asked.clients;
  await ask(asked, 'untagged', async () => {
    const of = (name: string) => ({ Filters: [{ Name: name, Values: [...instances] }] });
    const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand(of('attachment.instance-id')));
    const { NetworkInterfaces = [] } = await ec2.send(
      new DescribeNetworkInterfacesCommand(of('attachment.instance-id')),
    );
    const tags = [...Volumes.map((it) => it.Tags), ...NetworkInterfaces.map((it) => it.TagSet)];
    if (tags.length === 0) return undefined;
    return tags.filter((it) => !it?.some(({ Key }) => Key === STACK_TAG)).length;
  });
  await askByDocument(asked, 'expiresAfterSeconds', () => secondsUntilExpiry(asked, instances));
}

/** Sends an `echo` with a delivery timeout of 30 s, whose document has the default timeout of 3,600 s. */
async function secondsUntilExpiry({ clients: { ssm }, stack }: Asked, instances: readonly string[]) {
  const node = await onlineNode(ssm, instances);
  if (node === undefined) return undefined;
  const { Command: { ExpiresAfter, RequestedDateTime } = {} } = await ssm.send(
    new SendCommandCommand({ DocumentName: documentOf(stack), InstanceIds: [node], TimeoutSeconds: 30 }),
  );
  return ExpiresAfter && RequestedDateTime && Math.round((+ExpiresAfter - +RequestedDateTime) / 1000);
}

/** Waits up to a minute for the agent of one of these instances to register. */
export async function onlineNode(
  ssm: Clients['ssm'],
  instances: readonly string[],
): Promise<string | undefined> {
  const Filters = [{ Key: 'InstanceIds', Values: [...instances] }];
  for (let tries = 0; tries < 30; tries += 1) {
    const { InstanceInformationList = [] } = await ssm.send(
      new DescribeInstanceInformationCommand({ Filters }),
    );
    const node = InstanceInformationList.find(({ PingStatus }) => PingStatus === 'Online')?.InstanceId;
    if (node !== undefined) return node;
    await sleep(2_000);
  }
  return undefined;
}

/** Of an instance that is shutting down. */
export async function askOfEnded(asked: Asked, instance: string): Promise<void> {
  const { ssm } = asked.clients;
  await ask(asked, 'pingAfterEnd', async () => {
    const Filters = [{ Key: 'InstanceIds', Values: [instance] }];
    const { InstanceInformationList = [] } = await ssm.send(
      new DescribeInstanceInformationCommand({ Filters }),
    );
    return InstanceInformationList[0]?.PingStatus ?? 'not known';
  });
  await askByDocument(asked, 'commandAfterEnd', async () => {
    const DocumentName = documentOf(asked.stack);
    try {
      await ssm.send(new SendCommandCommand({ DocumentName, InstanceIds: [instance] }));
      return 'taken';
    } catch (error) {
      return errorName(error);
    }
  });
}

/** After a roll. */
export async function askOfMachines(asked: Asked): Promise<void> {
  const { cloudformation, sfn } = asked.clients;
  await ask(asked, 'executionsFailed', async () => {
    const states: (string | undefined)[] = [];
    for (const stateMachineArn of await resourcesOf(
      cloudformation,
      asked.stack,
      'AWS::StepFunctions::StateMachine',
    ))
      for await (const page of paginateListExecutions({ client: sfn }, { stateMachineArn }))
        states.push(...(page.executions ?? []).map(({ status }) => status));
    if (states.length === 0) return undefined;
    return states.filter((status) => status !== 'SUCCEEDED' && status !== 'RUNNING').length;
  });
}
