import { beforeEach, describe, expect, it } from 'vitest';
import type { Runtime } from '../../../lib/app/runtime.js';
import { buildGroupNodeHealthCheck } from '../../../lib/app/sweep/group-probe.js';
import { readAndSendNodeChecks } from '../../../lib/app/sweep/sweep-nodes.js';
import { specParser } from '../../../lib/config/spec-parser.js';
import { UnansweredError } from '../../../lib/core/base/errors.js';
import { type GroupId, groupId, instanceId } from '../../../lib/core/base/ids.js';
import type { GroupCheckState } from '../../../lib/core/group/check-log.js';
import type { InstanceDescription } from '../../../lib/core/member/instance.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import type { GroupSummary } from '../../../lib/ports/group-store.js';
import { recordingLog } from '../../aws/recording-log.js';
import { goodProperties } from '../../config/group-text.js';
import { NEW_YEAR, sampleGroup } from '../../contract/sample-group.js';
import {
  done,
  parish,
  type ScriptedParameters,
  type ScriptedShell,
  scriptedParameters,
  scriptedShell,
} from '../../support/a-cluster.js';
import { memoryGroupStore } from '../../support/memory-store.js';
import { NO_PLUGINS } from '../../support/no-plugins.js';

const flavors = flavorRegistry([parish]);
const SPEC = sampleGroup().specHash;

const running = (...ids: string[]): readonly InstanceDescription[] =>
  ids.map((id) => ({ id: instanceId(id), state: 'running', tags: {}, launchedAt: NEW_YEAR }));

const asking = async (store: ReturnType<typeof memoryGroupStore>, id: GroupId): Promise<GroupSummary> => {
  const properties = { ...goodProperties(), Flavor: { Plugin: 'parish', Properties: {} } };
  await store.putSpec(SPEC, { id, properties, pins: { images: {}, subnets: [] } });
  const { openOrders: _, ...group } = { ...sampleGroup({ id }), openOrders: 0 };
  return { ...group, openOrders: 0, status: { ...group.status, asksNodes: SPEC } };
};

let shell: ScriptedShell;
let clusters: ScriptedParameters;
let sweeping: () => Promise<Readonly<Record<string, unknown>>>;
const says: Record<string, string> = {};

beforeEach(async () => {
  shell = scriptedShell();
  clusters = scriptedParameters();
  clusters.managers = ['i-1', 'i-2', 'i-3', 'i-4'].map(instanceId);
  for (const id of Object.keys(says)) delete says[id];
  shell.answer = () =>
    done({
      stdout: Object.entries(says)
        .map((line) => line.join(' '))
        .join('\n'),
    });
  const store = memoryGroupStore();
  const { log } = recordingLog();
  const runtime = {
    stack: 'us',
    store,
    shell,
    clusters,
    flavors,
    log,
    clock: virtualClock(NEW_YEAR),
    probeIntervalSeconds: 60,
    plugins: NO_PLUGINS,
    parser: specParser(flavors),
  } as Partial<Runtime> as Runtime;
  const groups = [
    { group: await asking(store, groupId('one')), shown: running('i-1', 'i-2') },
    { group: await asking(store, groupId('two')), shown: running('i-7') },
  ];
  const earlier = new Map<GroupId, GroupCheckState>();
  sweeping = async () => {
    const run = { runtime, now: NEW_YEAR, errors: [], earlier: Promise.resolve(new Map(earlier)) };
    const subjects = await Promise.all(
      groups.map(({ group, shown }) => buildGroupNodeHealthCheck(runtime, group, SPEC, shown)),
    );
    const results: Record<string, unknown> = {};
    for (const [id, { reading, next }] of await readAndSendNodeChecks(run, subjects)) {
      const answers = (await reading)?.value;
      if (answers !== undefined) results[id] = { amiss: answers.failing, healthy: [...answers.healthy] };
      earlier.set(id, { id, check: await next });
    }
    return results;
  };
});

describe('readAndSendNodeChecks', () => {
  it('checks all groups of a cluster with one command on three speakers, and reads the result a minute later', async () => {
    Object.assign(says, { 'i-1': 'healthy', 'i-2': 'unhealthy', 'i-7': 'healthy' });
    expect(await sweeping()).toEqual({});
    expect(shell.sent).toEqual([{ document: 'parish-look', ids: ['i-1', 'i-2', 'i-3'] }]);
    expect(await sweeping()).toEqual({
      one: { amiss: ['i-2'], healthy: ['i-1'] },
      two: { amiss: [], healthy: ['i-7'] },
    });
  });

  it('skips speakers that are not Online', async () => {
    shell.offline = new Set(['i-1', 'i-3']);
    await sweeping();
    expect(shell.sent[0]?.ids).toEqual(['i-2', 'i-4']);
  });

  it('flags a node after two unknown results in a row', async () => {
    Object.assign(says, { 'i-1': 'healthy', 'i-7': 'healthy' });
    await sweeping();
    expect(await sweeping()).toMatchObject({ one: { amiss: [] } });
    expect(await sweeping()).toMatchObject({ one: { amiss: ['i-2'] } });
    says['i-2'] = 'healthy';
    expect(await sweeping()).toMatchObject({ one: { amiss: [], healthy: ['i-1', 'i-2'] } });
  });

  it('does not suspect a member at once when no health check is answered', async () => {
    await sweeping();
    shell.answer = () => ({ kind: 'running' });
    expect(await sweeping()).toMatchObject({ one: { amiss: [], healthy: [] } });
    shell.online = async () => {
      throw new UnansweredError('no');
    };
    await sweeping();
    expect(await sweeping()).toMatchObject({ one: { healthy: [] } });
  });
});
