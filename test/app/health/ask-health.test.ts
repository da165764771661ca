import { describe, expect, it } from 'vitest';
import { checkMembersHealth } from '../../../lib/app/health/ask-health.js';
import { ec2InstanceProvider } from '../../../lib/aws/ec2/ec2-instance-provider.js';
import { elbTargetGroups } from '../../../lib/aws/elb-target-groups.js';
import { lambdaHookFunctions } from '../../../lib/aws/lambda/lambda-hook-functions.js';
import { ssmClusterParameters } from '../../../lib/aws/ssm-cluster-parameters.js';
import { ssmNodeShell } from '../../../lib/aws/ssm-node-shell.js';
import { revisionFromStoredSpec } from '../../../lib/config/revision-of.js';
import { specParser } from '../../../lib/config/spec-parser.js';
import { groupId, instanceId, orderId, specHash } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { DrainOrder } from '../../../lib/core/order.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { goodProperties } from '../../config/group-text.js';
import { sampleGroup, sampleInstance } from '../../contract/sample-group.js';
import { aCloud, START } from '../../local/a-cloud.js';
import { memoryGroupStore } from '../../support/memory-store.js';
import { NO_PLUGINS } from '../../support/no-plugins.js';

const WEB = groupId('web');

/** A group `web` of one member that its flavor calls healthy, behind a target group of the same name. */
const setup = async (
  options: {
    readonly group?: Partial<GroupRecord>;
    readonly attached?: boolean;
    /** An SDK operation that is refused. */
    readonly denied?: string;
  } = {},
) => {
  const cloud = await aCloud({
    authorise: ({ operation }) => (operation === options.denied ? { denied: 'no' } : 'allow'),
  });
  const clients = cloud.clients('us');
  const { attached = true } = options;
  const arn = cloud.elb.createTargetGroup({
    name: 'web',
    healthyAfterMs: 10_000,
    deregistrationDelaySeconds: 60,
    attached,
  });
  const id = instanceId(cloud.ec2.others.launchForeign({ tags: {} }));
  await cloud.clock.advance(100_000);
  const store = memoryGroupStore();
  await store.create(sampleGroup({ id: WEB, ...options.group }));
  const published: string[] = [];
  const flavors = flavorRegistry();
  const runtime = {
    clock: cloud.clock,
    random: cloud.random,
    hookFunctions: lambdaHookFunctions(clients.lambda),
    plugins: NO_PLUGINS,
    flavors,
    store,
    parser: specParser(flavors),
    instances: ec2InstanceProvider({ client: clients.ec2, stack: 'us' }),
    stack: 'us',
    shell: ssmNodeShell(clients.ssm),
    clusters: ssmClusterParameters(clients.ssm),
    targetGroups: elbTargetGroups(clients.elb),
    bus: {
      publish: async (events: readonly { readonly event: string }[]) => {
        published.push(...events.map(({ event }) => event));
        return [];
      },
    },
  };
  const naming = (...TargetGroupARNs: string[]) =>
    revisionFromStoredSpec(
      {
        id: WEB,
        properties: {
          ...goodProperties(),
          Instance: {
            Plugin: 'aws/ec2-instance',
            Properties: { RunInstancesInput: { ImageId: 'ami-0abc' }, TargetGroupARNs },
          },
        },
        pins: { images: {}, subnets: [] },
      },
      { number: 1, specHash: specHash('spec-1') },
      flavors,
    );
  const ask = async (...arns: string[]) => {
    const record = sampleInstance({ id });
    const named = arns.length === 0 ? [arn] : arns;
    const asked = await checkMembersHealth(runtime, naming(...named), [record], [], cloud.clock.now());
    return { ...asked.reports.get(id), impaired: asked.impaired.includes(id) };
  };
  return { cloud, arn, id, ask, published, targetGroups: runtime.targetGroups };
};

const UNKNOWN = { health: 'unknown', unanswered: true, impaired: true };

describe('checkMembersHealth', () => {
  it('registers a member that its flavor reports healthy, publishes that once, and waits for the target group', async () => {
    const { cloud, ask, published } = await setup();
    expect(await ask()).toEqual({
      ...UNKNOWN,
      reason: 'registered with target group web, initial; status checks pass',
    });
    expect(await ask()).toMatchObject({
      ...UNKNOWN,
      reason: expect.stringContaining('initial (Elb.InitialHealthChecking'),
    });
    await cloud.clock.advance(10_000);
    expect(await ask()).toEqual({ health: 'healthy', reason: 'status checks pass', impaired: false });
    expect(published).toEqual(['instance.registered']);
  });

  it('reports a member as unhealthy when a target group does', async () => {
    const { cloud, arn, id, ask } = await setup();
    await ask();
    cloud.elb.setTarget(arn, id, 'no answer');
    expect(await ask()).toEqual({
      health: 'unhealthy',
      reason: 'unhealthy in target group web (Target.FailedHealthChecks: no answer); status checks pass',
      impaired: true,
    });
  });

  it('checks all target groups, and uses the worst result', async () => {
    const { cloud, arn, id, ask } = await setup();
    const other = cloud.elb.createTargetGroup({ name: 'api', healthyAfterMs: 0 });
    await ask(arn, other);
    cloud.elb.setTarget(other, id, 'no answer');
    expect(await ask(arn, other)).toMatchObject({ health: 'unhealthy' });
  });

  it('registers a member again that was deregistered outside Holdfast', async () => {
    const { cloud, arn, id, ask, targetGroups } = await setup();
    await ask();
    await targetGroups.deregister(arn, [id]);
    expect(await ask()).toMatchObject({
      ...UNKNOWN,
      reason: 'registered with target group web, initial; status checks pass',
    });
    expect(cloud.elb.targets(arn)).toEqual([{ id, state: 'initial' }]);
  });

  it('never registers a member with a drain order, in a frozen group, or in one that is not watched', async () => {
    const order = (instance: string): DrainOrder => ({
      kind: 'drain',
      id: orderId('o-1'),
      instance: instanceId(instance),
      at: START,
      deadline: START + 300_000,
      context: 'terminate',
      reason: 'surplus',
    });
    const { id } = await setup();
    for (const [group, why] of [
      [{ orders: [order(id)] }, 'it is about to be terminated'],
      [{ freeze: { reason: 'audit', since: START } }, 'the group is frozen'],
      [{ watch: 'destroying' }, 'the group is not watched'],
    ] as const) {
      const { cloud, arn, ask, published } = await setup({ group });
      expect(await ask()).toEqual({
        ...UNKNOWN,
        reason: `not registered with target group web: ${why}; status checks pass`,
      });
      expect(cloud.elb.targets(arn)).toEqual([]);
      expect(published).toEqual([]);
    }
  });

  it('reports unknown health when the target group is unused, missing or unreadable', async () => {
    const unused = await setup({ attached: false });
    await unused.ask();
    expect(await unused.ask()).toMatchObject({
      ...UNKNOWN,
      reason: expect.stringContaining('unused (Target.NotInUse'),
    });
    const gone = unused.arn.replace('web', 'gone');
    expect(await unused.ask(gone)).toEqual({
      ...UNKNOWN,
      reason: `target group gone: no target group "${gone}"; status checks pass`,
    });
    const denied = await setup({ denied: 'DescribeTargetHealth' });
    expect(await denied.ask()).toMatchObject({
      health: 'unknown',
      unanswered: true,
      impaired: false,
      reason: expect.stringContaining('AccessDenied'),
    });
  });
});
