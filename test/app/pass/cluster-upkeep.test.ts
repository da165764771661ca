import { describe, expect, it } from 'vitest';
import { awsRuntime } from '../../../lambdas/runtime.js';
import { handleNotYetCreatedCluster } from '../../../lib/app/pass/cluster/cluster-place.js';
import { cleanUpClusterParameters } from '../../../lib/app/pass/cluster/leave-cluster.js';
import { removeTerminatedFromMemberList } from '../../../lib/app/pass/cluster/tidy-cluster.js';
import { advancePendingDrains } from '../../../lib/app/pass/drain/drain.js';
import type { PassState } from '../../../lib/app/pass/pass-state.js';
import { revisionFromStoredSpec } from '../../../lib/config/revision-of.js';
import { groupId, instanceId, orderId, specHash } from '../../../lib/core/base/ids.js';
import { ENVIRONMENT_VARIABLES } from '../../../lib/core/deployment.js';
import { FAR_FUTURE, type GroupRecord } from '../../../lib/core/group/group-record.js';
import type { DrainOrder } from '../../../lib/core/order.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import type { CommandStatusOnNode } from '../../../lib/ports/node-shell.js';
import { recordingLog } from '../../aws/recording-log.js';
import { goodProperties } from '../../config/group-text.js';
import { sampleGroup, sampleInstance } from '../../contract/sample-group.js';
import { aCloud } from '../../local/a-cloud.js';
import { done, parish, scriptedParameters, scriptedShell, viewOf } from '../../support/a-cluster.js';
import { completed } from '../../support/completed.js';
import { memoryGroupStore } from '../../support/memory-store.js';

const WEB = groupId('web');
const drainOrder = (id: string): DrainOrder => ({
  kind: 'drain',
  id: orderId('o-1'),
  instance: instanceId(id),
  at: 0,
  deadline: FAR_FUTURE,
  context: 'terminate',
  reason: 'surplus',
});

const { stack, table, bucket, wakeQueue, reconcile, topic, secretsKey } = ENVIRONMENT_VARIABLES;
const NAMES = Object.fromEntries(
  [stack, table, bucket, wakeQueue, reconcile, topic, secretsKey].map((name) => [name, 'us']),
);

const setup = async (change: Partial<GroupRecord> = {}) => {
  const cloud = await aCloud();
  const { clock } = cloud;
  const shell = scriptedShell();
  const clusters = scriptedParameters();
  const flavors = flavorRegistry([parish]);
  const { log } = recordingLog();
  const runtime = {
    ...awsRuntime(
      { ...NAMES, [ENVIRONMENT_VARIABLES.probeInterval]: '60', [ENVIRONMENT_VARIABLES.documents]: '{}' },
      { clients: cloud.clients('us'), clock, random: cloud.random, log, writeMetrics: () => {}, flavors },
    ),
    store: memoryGroupStore(),
    shell,
    clusters,
  };
  const group = sampleGroup({ id: WEB, ...change });
  await runtime.store.create(group);
  const properties = { ...goodProperties(), Flavor: { Plugin: 'parish', Properties: {} } };
  const member = (id: string, more = {}) => sampleInstance({ id: instanceId(id), ...more });
  const state: PassState = {
    runtime,
    invocation: { id: 'pass', deadline: clock.now() + 60_000 },
    group,
    revision: revisionFromStoredSpec(
      { id: WEB, properties, pins: { images: {}, subnets: [] } },
      { number: 1, specHash: specHash('spec-1') },
      flavors,
    ),
    records: [member('i-1'), member('i-2'), member('i-3', { state: 'terminated', goneAt: clock.now() })],
    foreign: [],
    listed: [],
    alarms: undefined,
    load: [],
    impaired: [],
    isHealthFresh: true,
    cluster: viewOf(['i-1', true], ['i-2', true], ['i-3', false]),
    terminatedMembers: [],
  };
  const run = (work: (state: PassState) => Promise<void>): Promise<void> =>
    completed(clock, () => work(state));
  const told = async () => {
    let events: readonly string[] = [];
    await run(async () => {
      events = (await runtime.store.events(WEB, { limit: 10, now: clock.now() })).map(({ event }) => event);
    });
    return events;
  };
  const listed = () =>
    state.cluster?.kind === 'read' ? state.cluster.members.map(({ name }) => name) : undefined;
  return { cloud, state, shell, clusters, run, told, listed };
};

describe('removeTerminatedFromMemberList', () => {
  it('has a live member remove the entry of a terminated instance, and reports it', async () => {
    const { state, shell, run, told, listed } = await setup();
    await run(removeTerminatedFromMemberList);
    expect(shell.sent).toEqual([{ document: 'parish-tidy', ids: ['i-1'] }]);
    expect(await told()).toEqual(['cluster.tidied']);
    expect([listed(), state.terminatedMembers]).toEqual([['n-i-1', 'n-i-2'], []]);
  });

  it.each([
    ['the command fails', done({ exitCode: 1 })],
    ['its quorum refuses', done({ exitCode: 65 })],
    ['the command is not delivered', { kind: 'failed', reason: 'lost' } as const],
    ['nothing is heard of it in time', { kind: 'running' } as const],
  ])('keeps the stale entry in view when %s', async (_, answer) => {
    const { state, shell, run, listed } = await setup();
    shell.answer = () => answer;
    await run(removeTerminatedFromMemberList);
    expect([listed(), state.terminatedMembers.map(({ name }) => name)]).toEqual([
      ['n-i-1', 'n-i-2', 'n-i-3'],
      ['n-i-3'],
    ]);
  });

  it('reports a failure once, records when it began, and clears it after a success', async () => {
    const { state, shell, run, told } = await setup();
    const again = async (answer: CommandStatusOnNode) => {
      shell.answer = () => answer;
      const { untidied, ...status } = state.group.status;
      const known = state.untidied === undefined ? {} : { untidied: state.untidied };
      state.group = { ...state.group, status: { ...status, ...known } };
      await run(removeTerminatedFromMemberList);
    };
    await again(done({ exitCode: 65, stderr: 'holdfast: i-3 serves\n' }));
    const since = state.untidied?.since;
    await again(done({ exitCode: 1, stderr: '' }));
    expect(state.untidied).toEqual({ since, reason: 'exit code 1' });
    expect(await told()).toEqual(['cluster.tidy-failed']);
    await again(done({ exitCode: 0 }));
    expect(state.untidied).toBeUndefined();
    expect([...(await told())].sort()).toEqual(['cluster.tidied', 'cluster.tidy-failed']);
  });

  it('keeps the stale entry in view when no other member is reachable', async () => {
    const { state, shell, run } = await setup();
    shell.offline = new Set(['i-1', 'i-2']);
    await run(removeTerminatedFromMemberList);
    expect([shell.sent, state.terminatedMembers.length]).toEqual([[], 1]);
  });

  it('removes a member terminated while unwatched, once EC2 confirms that or has not listed it for five minutes', async () => {
    const { cloud, state, run, listed } = await setup();
    state.revision = { ...state.revision, quorum: { majorityOf: 3 } };
    const other = cloud.ec2.others.launchForeign({ tags: {} });
    await cloud.clock.advance(10_000);
    const look = async () => {
      state.cluster = viewOf(['i-1', true], ['i-2', true], [other, false], ['i-0aged', false]);
      Object.assign(state, { invocation: { id: 'pass', deadline: cloud.clock.now() + 60_000 } });
      await run(removeTerminatedFromMemberList);
      return listed();
    };
    const both = ['n-i-1', 'n-i-2', `n-${other}`, 'n-i-0aged'];
    expect(await look()).toEqual(both);
    cloud.ec2.others.terminate(other);
    await cloud.clock.advance(60_000);
    expect(await look()).toEqual(['n-i-1', 'n-i-2', 'n-i-0aged']);
    await cloud.clock.advance(240_000);
    expect(await look()).toEqual(['n-i-1', 'n-i-2']);
    state.cluster = viewOf(['i-1', true], ['i-2', true]);
    await run(removeTerminatedFromMemberList);
    expect(state.group.strangers).toBeUndefined();
  });

  it("removes a member listed only by one of the group's addresses, once that has been unused for five minutes", async () => {
    const [old, properties] = [specHash('old'), goodProperties()];
    const history = sampleGroup().history.flatMap((last) => [last, { ...last, specHash: old }]);
    const { cloud, state, run, listed } = await setup({ history });
    const had = { ...properties, Allocation: { LogicalIDs: ['10.0.1.70', '10.0.1.71'] } };
    await run(() =>
      state.runtime.store.putSpec(old, { id: WEB, properties: had, pins: state.revision.pins }),
    );
    state.revision = { ...state.revision, quorum: { majorityOf: 3 } };
    const holder = cloud.ec2.others.launchForeign({ tags: {}, privateIp: '10.0.1.71' });
    const silent = ['10.0.1.70', '10.0.1.71', '10.0.1.99'].map((address) => ({
      ...{ name: address, address, role: 'voter', votes: true, reachable: false, leader: false },
    }));
    const look = async (afterMs: number) => {
      await cloud.clock.advance(afterMs);
      const living = viewOf(['i-1', true], ['i-2', true]);
      state.cluster = {
        kind: 'read',
        members: [...(living.kind === 'read' ? living.members : []), ...silent],
      };
      Object.assign(state, { invocation: { id: 'pass', deadline: cloud.clock.now() + 60_000 } });
      await run(removeTerminatedFromMemberList);
      return listed()?.slice(2);
    };
    expect(await look(10_000)).toEqual(['10.0.1.70', '10.0.1.71', '10.0.1.99']);
    expect(await look(300_000)).toEqual(['10.0.1.71', '10.0.1.99']);
    cloud.ec2.others.terminate(holder);
    await look(60_000);
    expect(await look(300_000)).toEqual(['10.0.1.99']);
  });

  it('does nothing under a freeze, nor for a group that is not watched', async () => {
    for (const change of [{ freeze: { reason: 'test', since: 0 } }, { watch: 'destroying' as const }]) {
      const { shell, run } = await setup(change);
      await run(removeTerminatedFromMemberList);
      expect(shell.sent).toEqual([]);
    }
  });
});

describe('a drain by another member', () => {
  const draining = async (change: Partial<GroupRecord> = {}) => {
    const made = await setup({ orders: [drainOrder('i-2')], ...change });
    made.state.cluster = viewOf(['i-1', true], ['i-2', true], ['i-4', true]);
    made.state.records = [...made.state.records, sampleInstance({ id: instanceId('i-4') })];
    const orders = () => made.state.group.orders.map(({ kind }) => kind);
    return { ...made, orders };
  };

  it('runs on a member that stays, and removes the drained member from the list that the planner uses', async () => {
    const { shell, run, orders, listed } = await draining();
    await run(advancePendingDrains);
    expect(shell.sent).toEqual([{ document: 'parish-drain', ids: ['i-1'] }]);
    expect([orders(), listed()]).toEqual([['destroy'], ['n-i-1', 'n-i-4']]);
  });

  it('keeps an instance that the quorum needs, and plans nothing more from that member list', async () => {
    const { state, shell, run, orders, told } = await draining();
    shell.answer = () => done({ exitCode: 65, stderr: 'tries\n1 of 2 can be reached' });
    await run(advancePendingDrains);
    expect([orders(), await told()]).toEqual([[], ['instance.kept']]);
    expect(state.cluster).toEqual({
      kind: 'unreadable',
      reason: 'its cluster keeps it: 1 of 2 can be reached',
      refusedBy: 'i-2',
    });
  });

  it('is retried on another member when the first one dies while running it', async () => {
    const { shell, run, orders } = await draining();
    shell.answer = (_, id) => (id === 'i-1' ? { kind: 'failed', reason: 'gone' } : done());
    const online = shell.online;
    shell.online = async (ids) => (shell.sent.length > 0 ? new Set([instanceId('i-4')]) : online(ids));
    await run(advancePendingDrains);
    await run(advancePendingDrains);
    expect(shell.sent.map(({ ids }) => ids.join())).toEqual(['i-1', 'i-4']);
    expect(orders()).toEqual(['destroy']);
  });

  it.each(['stopped', 'shutting-down'] as const)(
    'is sent to another member when the first one is %s, although its command is reported as in progress',
    async (lost) => {
      const { state, shell, run, orders } = await draining();
      shell.answer = (_, id) => (id === 'i-1' ? { kind: 'running' } : done());
      await run(advancePendingDrains);
      await run(advancePendingDrains);
      expect(shell.sent, 'while it runs').toHaveLength(1);
      state.records = state.records.map((it) => (it.id === 'i-1' ? { ...it, state: lost } : it));
      await run(advancePendingDrains);
      await run(advancePendingDrains);
      expect(shell.sent.map(({ ids }) => ids.join())).toEqual(['i-1', 'i-4']);
      expect(orders()).toEqual(['destroy']);
    },
  );

  it('is sent again when it ran on a node of another group that EC2 shows as terminated', async () => {
    const { cloud, state, shell, run, orders } = await draining();
    const node = instanceId(cloud.ec2.others.launchForeign({ tags: {} }));
    state.group = await state.runtime.store.update(
      WEB,
      { orders: [{ ...drainOrder('i-2'), commandId: '9', node }] },
      { fence: state.group.fence },
    );
    shell.answer = (_, id) => (id === node ? { kind: 'running' } : done());
    await run(advancePendingDrains);
    await run(advancePendingDrains);
    expect(shell.sent, 'while it runs').toEqual([]);
    cloud.ec2.others.terminate(node);
    await run(advancePendingDrains);
    await run(advancePendingDrains);
    expect([shell.sent.length, orders()]).toEqual([1, ['destroy']]);
  });

  it.each([
    ['ends the instance when it fails while the list is read', true, ['destroy']],
    ['keeps the instance when it fails while the list cannot be read', false, []],
  ])('%s', async (_, read, left) => {
    const { state, shell, run, orders } = await draining();
    if (!read) state.cluster = { kind: 'unreadable', reason: 'no answer' };
    shell.answer = () => done({ exitCode: 1 });
    await run(advancePendingDrains);
    expect(orders()).toEqual(left);
  });

  it('is skipped when the whole group is destroyed', async () => {
    const { shell, run, orders } = await draining({ watch: 'destroying' });
    await run(advancePendingDrains);
    expect([shell.sent, orders()]).toEqual([[], ['destroy']]);
  });
});

describe('handleNotYetCreatedCluster', () => {
  it("releases the founder's claim when the founder is gone", async () => {
    const { state, clusters, run, told } = await setup();
    state.cluster = undefined;
    clusters.claimed = { founder: instanceId('i-3') };
    await run(handleNotYetCreatedCluster);
    expect([clusters.did, await told()]).toEqual([['release /p'], ['cluster.claim-released']]);
  });

  it.each([
    ['the cluster is founded', { founder: instanceId('i-3'), id: 'abc' }],
    ['the founder lives', { founder: instanceId('i-1') }],
    ['the founder is unknown', { founder: instanceId('i-9') }],
    ['nobody has claimed', {}],
  ])('releases nothing when %s', async (_, claim) => {
    const { state, clusters, run } = await setup();
    state.cluster = undefined;
    clusters.claimed = claim;
    await run(handleNotYetCreatedCluster);
    expect(clusters.did).toEqual([]);
  });
});

describe('a member list that cannot be read', () => {
  it.each([
    [false, undefined],
    [true, 'unreadable'],
  ])('counts as no cluster until one is founded (founded: %s)', async (founded, kind) => {
    const { state, clusters, run } = await setup();
    state.cluster = { kind: 'unreadable', reason: 'no answer' };
    clusters.claimed = founded ? { id: 'abc' } : {};
    await run(handleNotYetCreatedCluster);
    expect(state.cluster?.kind).toBe(kind);
  });
});

describe('cleanUpClusterParameters', () => {
  it('deletes the parameters with the last group that could found the cluster', async () => {
    const { clusters, run } = await setup();
    clusters.managers = [instanceId('i-1'), instanceId('i-0aged')];
    await run((state) => cleanUpClusterParameters(state, 0));
    expect(clusters.did).toEqual(['forget i-1,i-2,i-3', 'remove /p']);
  });

  it('removes only its own entries while another group is still in the cluster', async () => {
    const { cloud, clusters, run } = await setup();
    const other = instanceId(cloud.ec2.others.launchForeign({ tags: {} }));
    await cloud.clock.advance(10_000);
    clusters.managers = [instanceId('i-1'), other];
    await run((state) => cleanUpClusterParameters(state, 0));
    expect(clusters.did).toEqual(['forget i-1,i-2,i-3']);
  });
});
