import { EventBridgeClient, PutEventsCommand } from '@aws-sdk/client-eventbridge';
import {
  DescribeInstanceInformationCommand,
  GetParametersByPathCommand,
  GetParametersCommand,
  SendCommandCommand,
  SSMClient,
} from '@aws-sdk/client-ssm';
import { expect, test } from 'vitest';
import { watchSdkClientsForFailures } from '../../../lib/aws/calls/sdk-failure-watch.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { createRuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import { sdkRetryInterceptor } from '../../../lib/local/faults/sdk-attempts.js';
import { routeClientInProcess } from '../../../lib/local/route-client.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import { completed } from '../../support/completed.js';

const CONFIG = { region: 'eu-west-1', credentials: { accessKeyId: 'a', secretAccessKey: 'b' } };
const agents = (ssm: SSMClient) => ssm.send(new DescribeInstanceInformationCommand({}));
const names = (ssm: SSMClient) => ssm.send(new GetParametersCommand({ Names: [] }));
const path = (ssm: SSMClient) => ssm.send(new GetParametersByPathCommand({ Path: '/' }));

const functionWith = (rule: FaultRule) => {
  const [clock, jitter] = [virtualClock(0), { fraction: () => 0 }];
  const faults = createRuleBasedFaultInjector(clock, jitter);
  faults.add(rule);
  const ssm = routeClientInProcess(new SSMClient(CONFIG), async () => ({}), [
    sdkRetryInterceptor('f', { faults, clock, jitter }),
  ]);
  const watch = watchSdkClientsForFailures([ssm], clock);
  const invoke = (...calls: readonly ((client: SSMClient) => Promise<unknown>)[]) =>
    completed(clock, () =>
      watch.during(clock.now() + 60_000, async (outcomes) => {
        const start = clock.now();
        for (const call of calls) await call(ssm).catch(() => undefined);
        const { failures, answered } = outcomes();
        return {
          seconds: (clock.now() - start) / 1000,
          kinds: failures.map(({ kind }) => kind),
          answered: answered.size,
        };
      }),
    );
  return { clock, invoke };
};

test('a service that hangs costs one timeout, and less in the next two minutes', async () => {
  const { clock, invoke } = functionWith({ kind: 'hang' });
  expect(await invoke(agents, agents, names, path, names)).toMatchObject({ seconds: 17 });
  expect(await invoke(agents, agents)).toMatchObject({ seconds: 2, kinds: ['unanswered'] });
  await clock.advance(120_000);
  expect(await invoke(agents)).toMatchObject({ seconds: 15 });
});

test('a call that changes something keeps its full time after a timeout', async () => {
  const { invoke } = functionWith({ kind: 'hang' });
  await invoke(agents);
  expect(await invoke((ssm) => ssm.send(new SendCommandCommand({ DocumentName: 'stop' })))).toMatchObject({
    seconds: 15,
  });
});

test('an operation that hangs does not stop the others of its service', async () => {
  const { invoke } = functionWith({ kind: 'hang', operation: 'GetParameters' });
  expect(await invoke(names, agents, names, path)).toEqual({
    seconds: 15,
    kinds: ['unanswered'],
    answered: 2,
  });
});

test('a later answer makes up for throttling, but not for a denial', async () => {
  expect((await functionWith({ kind: 'rate', perSecond: 0, times: 3 }).invoke(names, names)).kinds).toEqual(
    [],
  );
  expect((await functionWith({ kind: 'deny', times: 1 }).invoke(names, names)).kinds).toEqual(['denied']);
});

test('a batch in which every entry fails is a failed call', async () => {
  const events = routeClientInProcess(new EventBridgeClient(CONFIG), async () => ({
    Entries: [{ ErrorCode: 'AccessDeniedException', ErrorMessage: 'no' }],
  }));
  const { failures } = await watchSdkClientsForFailures([events], virtualClock(0)).during(1, (outcomes) =>
    events.send(new PutEventsCommand({ Entries: [] })).then(outcomes),
  );
  expect(failures).toEqual([
    { action: 'events:PutEvents', kind: 'denied', message: 'AccessDeniedException: no' },
  ]);
});

test('the SDK does not retry a call after its invocation has ended', async () => {
  let attempts = 0;
  let endInvocation = () => {};
  const handle = async () => {
    attempts += 1;
    endInvocation();
    throw Object.assign(new Error('timed out'), { name: 'TimeoutError' });
  };
  const ssm = new SSMClient({ ...CONFIG, requestHandler: { handle } });
  let call: Promise<unknown> | undefined;
  await watchSdkClientsForFailures([ssm], virtualClock(0)).during(
    1,
    () =>
      new Promise<void>((resolve) => {
        endInvocation = resolve;
        call = agents(ssm);
      }),
  );
  await expect(call).rejects.toThrow('the call was given up');
  expect(attempts).toBe(1);
});
