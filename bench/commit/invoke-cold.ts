import { spawn } from 'node:child_process';
import * as ec2 from '@aws-sdk/client-ec2';
import * as events from '@aws-sdk/client-eventbridge';
import * as lambda from '@aws-sdk/client-lambda';
import * as s3 from '@aws-sdk/client-s3';
import * as ssm from '@aws-sdk/client-ssm';
import { ENVIRONMENT_VARIABLES, FUNCTION_SETTINGS } from '../../lib/core/deployment.js';
import type { RoutableClient } from '../../lib/local/route-client.js';
import type { DynaliteTable } from '../../test/support/dynalite-table.js';
import type { LocalPlane } from '../../test/support/local-plane.js';
import type { Call, FromFunction, Invocation, ToFunction, Usage } from './messages.js';

export const BUCKET = 'bench-config';
const SDKS = { ec2, events, lambda, s3, ssm };

/** Runs the bundle of `function.ts` once, with a heap that fits into the function's memory. */
export function invokeCold(
  bundle: string,
  plane: LocalPlane,
  table: DynaliteTable,
  invocation: Invocation,
): Promise<Usage> {
  const memory = FUNCTION_SETTINGS[invocation.name].memoryMegabytes;
  const heap = [
    `--max-old-space-size=${Math.ceil(memory * 0.9)}`,
    `--max-semi-space-size=${Math.floor(memory / 20)}`,
  ];
  // A process inherits the peak memory of its parent, so a shell starts it.
  const child = spawn('sh', ['-c', '"$@"; exit', 'sh', process.execPath, ...heap, bundle], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    serialization: 'advanced',
    env: {
      NODE_NO_WARNINGS: '1',
      AWS_REGION: 'eu-west-1',
      AWS_ACCESS_KEY_ID: 'local',
      AWS_SECRET_ACCESS_KEY: 'local',
      AWS_ENDPOINT_URL: table.endpoint,
      [ENVIRONMENT_VARIABLES.stack]: 'holdfast',
      [ENVIRONMENT_VARIABLES.table]: table.table,
      [ENVIRONMENT_VARIABLES.bucket]: BUCKET,
      [ENVIRONMENT_VARIABLES.wakeQueue]: 'wakes',
      [ENVIRONMENT_VARIABLES.topic]: 'alarms',
      [ENVIRONMENT_VARIABLES.secretsKey]: 'secrets',
      [ENVIRONMENT_VARIABLES.reconcile]: 'holdfast-reconcile',
    },
  });
  const clients = plane.cloud.clients('bench');
  const answer = async ({ id, service, operation, input }: Call): Promise<ToFunction> => {
    // No pass is to run.
    if (service === 'sqs') return { id, output: {} };
    const client: RoutableClient = clients[service];
    const Command: new (input: unknown) => never = Reflect.get(SDKS[service], `${operation}Command`);
    try {
      const { Body, Payload, ...output } = Object(await client.send(new Command(input)));
      return { id, output, text: await (Body ?? Payload)?.transformToString() };
    } catch (error) {
      const { name, message, $fault, $metadata } = Object(error);
      return { id, error: { name, message, $fault, $metadata } };
    }
  };
  return new Promise((resolve, reject) => {
    child.on('exit', (code) => reject(new Error(`${invocation.name} exited with ${code}`)));
    child.on('message', async (message: FromFunction) => {
      if ('id' in message) return void child.send(await answer(message));
      resolve(message);
      child.disconnect();
    });
    child.send(invocation);
  });
}
