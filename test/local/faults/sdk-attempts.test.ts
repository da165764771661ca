import { Readable } from 'node:stream';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { DescribeInstanceInformationCommand, GetParametersCommand, SSMClient } from '@aws-sdk/client-ssm';
import { afterEach, expect, test, vi } from 'vitest';
import { awsClientConfig } from '../../../lib/aws/client-config.js';
import { DEFAULT_CLIENT_TIMEOUTS } from '../../../lib/core/base/patience.js';
import { type FaultRule, parseFaultRule } from '../../../lib/local/faults/fault-rule.js';
import {
  type AttemptFault,
  createRuleBasedFaultInjector,
  noFaults,
} from '../../../lib/local/faults/faults.js';
import { sdkRetryInterceptor } from '../../../lib/local/faults/sdk-attempts.js';
import { routeClientInProcess } from '../../../lib/local/route-client.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { completed } from '../../support/completed.js';
import { aCloud, START, type TestCloud } from '../a-cloud.js';

afterEach(() => void vi.restoreAllMocks());

const cloudWith = async (rule: FaultRule): Promise<TestCloud> => {
  const faults = createRuleBasedFaultInjector(
    { now: () => cloud.clock.now(), at: (...timer) => cloud.clock.at(...timer) },
    seededRandom(1),
  );
  const cloud: TestCloud = await aCloud({ faults });
  faults.add(rule);
  return cloud;
};
const listAgents = (ssm: SSMClient) => ssm.send(new DescribeInstanceInformationCommand({}));
const outcomeOf = async (call: Promise<unknown>) => {
  const { name = 'answered', $metadata } = Object(await call.catch((error: unknown) => error));
  return { name, attempts: $metadata.attempts, delay: $metadata.totalRetryDelay };
};

test('a denial names the action, and applies only to its function', async () => {
  const cloud = await cloudWith({ kind: 'deny', service: 'SSM', function: 'sweep' });
  await expect(listAgents(cloud.clients('a-sweep').ssm)).rejects.toThrow(
    'not authorized to perform: ssm:DescribeInstanceInformation',
  );
  expect(await outcomeOf(listAgents(cloud.clients('a-reconcile').ssm))).toMatchObject({ name: 'answered' });
});

test("concurrent calls hang until their own client's last timeout", async () => {
  const { clock, clients } = await cloudWith({ kind: 'hang' });
  const { ssm, ec2 } = clients('a-sweep');
  const timed = async (call: Promise<unknown>) => [
    (await outcomeOf(call)).name,
    Math.floor((clock.now() - START) / 1000),
  ];
  const both = () => Promise.all([timed(listAgents(ssm)), timed(ec2.send(new DescribeInstancesCommand({})))]);
  expect(await completed(clock, both)).toEqual([
    ['TimeoutError', 15],
    ['TimeoutError', 16],
  ]);
});

test.each([
  [{}, 'answered'],
  [{ shared: 'service' }, 'ThrottlingException'],
] as const)('a rate with %j throttles after its burst, and another operation is %s', async (more, other) => {
  const { clock, clients } = await cloudWith({ kind: 'rate', perSecond: 0.1, burst: 1, ...more });
  const { ssm } = clients('a-sweep');
  const nameOf = async (call: () => Promise<unknown>) =>
    (await completed(clock, () => outcomeOf(call()))).name;
  expect(await nameOf(() => listAgents(ssm))).toBe('answered');
  expect(await nameOf(() => listAgents(ssm))).toBe('ThrottlingException');
  expect(await nameOf(() => ssm.send(new GetParametersCommand({ Names: ['/a'] })))).toBe(other);
  await clock.advance(10_000);
  expect(await nameOf(() => listAgents(ssm))).toBe('answered');
});

test('a rule with an unknown service is refused', () => {
  expect(parseFaultRule({ kind: 'hang', service: 'ssm' })).toEqual({
    issues: [{ path: 'service', message: expect.stringMatching(/"ssm" is none of .*SSM/) }],
  });
});

test('attempts, delays and the retry quota equal those of the installed SDK', async () => {
  const script = () => {
    const random = seededRandom(7);
    const faults = ['hangs', 'hangs', 'throttled', 'throttled', 'denied', undefined] as const;
    return (): AttemptFault | undefined => faults[Math.floor(random.fraction() * faults.length)];
  };
  const nextFault = script();
  const handle = async () => {
    const fault = nextFault();
    if (fault === 'hangs') throw Object.assign(new Error('timed out'), { name: 'TimeoutError' });
    const __type = fault && { denied: 'AccessDeniedException', throttled: 'ThrottlingException' }[fault];
    const body = Readable.from([Buffer.from(JSON.stringify({ __type }))]);
    return { response: { statusCode: fault ? 400 : 200, headers: {}, body } };
  };
  const config = {
    ...awsClientConfig({ AWS_REGION: 'eu-west-1' }, DEFAULT_CLIENT_TIMEOUTS),
    credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
  };
  const modelled = sdkRetryInterceptor('a-sweep', {
    faults: { ...noFaults(), attempt: script() },
    clock: { now: () => 0, sleep: async () => {} },
    jitter: { fraction: () => 0.5 },
  });
  const play = async (client: SSMClient) => {
    const outcomes = [];
    for (let call = 0; call < 120; call += 1) outcomes.push(await outcomeOf(listAgents(client)));
    return outcomes;
  };
  vi.spyOn(Math, 'random').mockReturnValue(0.5);
  vi.spyOn(globalThis, 'setTimeout').mockImplementation(((callback: () => void) => callback()) as never);
  const real = await play(new SSMClient({ ...config, requestHandler: { handle } }));
  expect(await play(routeClientInProcess(new SSMClient(config), async () => ({}), [modelled]))).toEqual(real);
  expect(real).toContainEqual({ name: 'ThrottlingException', attempts: 1, delay: 0 });
});
