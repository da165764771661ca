import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GetCommandInvocationCommand, SendCommandCommand } from '@aws-sdk/client-ssm';
import { describe, expect, it, onTestFinished } from 'vitest';
import { endLeases, startControlPlane } from '../../bin/commands/control-plane.js';
import { MACHINE_TIMING, TIMING } from '../../bin/commands/local-timing.js';
import type { GroupView } from '../../lib/app/api-types.js';
import { noFaults } from '../../lib/local/faults/faults.js';
import { startLocalCloud } from '../../lib/local/local-cloud.js';
import { models } from '../../lib/local/models/index.js';
import { virtualClock } from '../../lib/local/time/clock.js';
import { MAX_CLOCK_CATCH_UP_MS } from '../../lib/local/time/keep-time.js';
import { completed } from '../support/completed.js';
import { testFolder } from '../support/test-folder.js';
import { START } from './a-cloud.js';

const DAY_MS = 86_400_000;
const QUIET = { info: () => {}, warn: () => {}, error: () => {} };

/** Starts a cloud on a copy of another's folder, which holds what a kill would leave. */
const open = async (now = START, from?: string) => {
  const directory = mkdtempSync(join(testFolder(), 'restart-'));
  if (from !== undefined)
    cpSync(from, directory, { recursive: true, filter: (path) => !path.endsWith('lock') });
  const clock = virtualClock(now);
  const cloud = await startLocalCloud({ clock, directory, seed: now % 2 ** 31, timing: TIMING });
  onTestFinished(() => cloud.stop());
  return { ...cloud, clock, directory };
};
type Cloud = Awaited<ReturnType<typeof open>>;

const restart = ({ clock, directory }: Cloud, afterMs = 1) => open(clock.now() + afterMs, directory);

describe('a restart of the local cloud', () => {
  it('keeps command results for a day, and reruns only interrupted commands', async () => {
    const ran: string[] = [];
    const InstanceIds = ['i-quick', 'i-slow'];
    const send = ({ ssm, clock, clients }: Cloud, DocumentName: string) => {
      ssm.useNodes({
        managed: () => InstanceIds.map((instanceId) => ({ instanceId, pingStatus: 'Online' })),
        runOnNode: async (id, document) => {
          if (document === 'drain') ran.push(id);
          await clock.sleep(id === 'i-slow' ? 5_000 : 0);
          return { exitCode: 0, stdout: id, stderr: '' };
        },
      });
      return clients('test').ssm.send(new SendCommandCommand({ DocumentName, InstanceIds }));
    };
    const before = await open();
    const CommandId = (await send(before, 'drain')).Command?.CommandId;
    await before.clock.advance(1_000);
    const after = await restart(before, DAY_MS);
    await send(after, 'look');
    await after.clock.advance(5_000);
    for (const InstanceId of InstanceIds)
      expect(
        await after.clients('test').ssm.send(new GetCommandInvocationCommand({ CommandId, InstanceId })),
      ).toMatchObject({ Status: 'Success', StandardOutputContent: InstanceId });
    expect(ran).toEqual(['i-quick', 'i-slow', 'i-slow']);
  });

  it.each([
    ['is on the bus', 50],
    ['is being handled', 500],
    ['has been handled', 2_000],
  ])('completes the handling of an event once, if it %s', async (_, ms) => {
    let handled = 0;
    const deploy = (cloud: Cloud) => {
      const handler = async () => {
        await cloud.clock.sleep(1_000);
        handled += 1;
      };
      cloud.registerFunction('f', handler, { timeoutSeconds: 5 });
      cloud.addRule({ name: 'r', pattern: { source: ['s'] }, targets: [{ kind: 'function', name: 'f' }] });
      return cloud;
    };
    const before = deploy(await open());
    before.emit({ source: 's', 'detail-type': 'Uploaded', detail: {} });
    await before.clock.advance(ms);
    await deploy(deploy(await restart(before))).clock.advance(5_000);
    expect(handled).toBe(1);
  });

  it('keeps the points of metrics, and counts none twice', async () => {
    const names = { namespace: 'App', metric: 'Load', dimensions: {} };
    let cloud = await open();
    for (const value of [5, 7, 9]) {
      cloud.cloudwatch.measureEachMinute();
      cloud.cloudwatch.setMetric(names, value);
      // The setting is written after a delay in real time, and so before its points.
      cloud.keep('cloudwatch', { ...cloud.cloudwatch, restore: () => {} }).flush();
      await cloud.clock.advance(120_000);
      cloud = await restart(cloud);
    }
    const points = [...cloud.cloudwatch.metrics.buckets('App', 'Load', {}).values()];
    expect(points.map(({ sum }) => sum)).toEqual([5, 5, 7, 7, 9, 9]);
  });

  it('does not fail a rollout, whether it takes a second or a day', async () => {
    const first = await open();
    const plane = await up(first);
    await plane.commit('examples/quickstart.json');
    await first.clock.advance(60_000);
    await plane.commit('examples/rolling.json');
    // The first drain, and then the canary's boot.
    for (const ms of [2_000, 4_000]) {
      await first.clock.advance(ms);
      expect((await plane.workers()).Rollout?.EndedAt).toBeUndefined();
      for (const downMs of [1_000, DAY_MS]) {
        const catchUpMs = Math.min(downMs, MAX_CLOCK_CATCH_UP_MS);
        const cloud = await restart(first, downMs - catchUpMs + 1);
        const { workers } = await up(cloud, catchUpMs);
        await cloud.clock.advance(180_000);
        expect(await workers()).toMatchObject({ Converged: true, Rollout: { Failures: 0, Replaced: 5 } });
      }
    }
  });
});

/** The steps of `holdfast up`, in virtual time. */
const up = async (cloud: Cloud, catchUpMs = 0) => {
  cloud.ssm.useNodes(models(cloud, { faults: noFaults(), timing: MACHINE_TIMING }));
  await cloud.clock.advance(catchUpMs);
  const plane = await startControlPlane(cloud, 'local', QUIET, () => {});
  await completed(cloud.clock, () => endLeases(cloud, plane));
  const call = async (method: string, params: object) => {
    const request = { jsonrpc: '2.0', id: 1, method, params };
    const { payload } = await completed(cloud.clock, () =>
      cloud.lambda.invoke(plane.functionName('group-api'), request),
    );
    return JSON.parse(payload).result;
  };
  return {
    workers: (): Promise<GroupView> => call('Group.DescribeGroup', { ID: 'workers' }),
    commit: (file: string) => {
      const groups = Object.entries<object>(JSON.parse(readFileSync(file, 'utf8')).groups);
      return call('Group.CommitGroups', { Specs: groups.map(([ID, group]) => ({ ID, ...group })) });
    },
  };
};
