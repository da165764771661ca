/** One cold invocation of a committing function, in a process of its own. Its table is on HTTP, and the parent answers all other calls. */
import { task as uploaded } from '../../lambdas/config-uploaded.js';
import { task as api } from '../../lambdas/group-api.js';
import { awsRuntime } from '../../lambdas/runtime.js';
import { systemClock, systemRandom } from '../../lambdas/system.js';
import { awsClients } from '../../lib/aws/clients.js';
import { routeClientInProcess } from '../../lib/local/route-client.js';
import type { FromFunction, ToFunction } from './messages.js';

const send = (message: FromFunction) => process.send?.(message);
const waiting: ((answer: Extract<ToFunction, { id: number }>) => void)[] = [];

const clients = awsClients(process.env);
for (const service of ['ec2', 'ssm', 's3', 'sqs', 'events', 'lambda'] as const)
  routeClientInProcess(clients[service], async (operation, input) => {
    const { output, text, error } = await new Promise<Extract<ToFunction, { id: number }>>((resolve) =>
      send({ id: waiting.push(resolve) - 1, service, operation, input }),
    );
    if (error) throw Object.assign(new Error(), error);
    if (text === undefined) return output;
    const bytes = Buffer.from(text);
    const body = Object.assign(bytes, { transformToString: () => text, transformToByteArray: () => bytes });
    return { ...output, Body: body, Payload: body };
  });

process.on('message', async (message: ToFunction) => {
  if ('id' in message) return waiting[message.id]?.(message);
  const ignore = () => {};
  const runtime = awsRuntime(process.env, {
    clients,
    clock: systemClock,
    random: systemRandom,
    log: { info: ignore, warn: ignore, error: ignore },
    writeMetrics: ignore,
  });
  const context = {
    awsRequestId: 'bench',
    invokedFunctionArn: message.name,
    getRemainingTimeInMillis: () => 60_000,
  };
  const task = message.name === 'group-api' ? api : uploaded;
  const result = JSON.stringify(await task(runtime)(JSON.parse(message.event), context));
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  send({ result, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 });
});
