import { expect, it } from 'vitest';
import { createLateHealthResultReader } from '../../../lib/app/health/late-answers.js';
import { instanceId } from '../../../lib/core/base/ids.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import type { CommandStatusOnNode, NodeShell } from '../../../lib/ports/node-shell.js';
import { memoryGroupStore } from '../../support/memory-store.js';
import { healthy, NOON, revisionOf } from '../../support/planner/planner-samples.js';

const SLOW = instanceId('i-slow');
const DONE: CommandStatusOnNode = { kind: 'done', output: { exitCode: 0, stdout: '', stderr: '' } };
const LOOK = { document: 'look', parameters: {}, timeoutSeconds: 60 };

/** What a second check knows about a node that was too slow for the first. */
const second = async ({ seconds = 40, isQuorum = false, changed = '', occasion = '', answers = true }) => {
  const runtime = { store: memoryGroupStore(), clock: virtualClock(NOON) };
  const revision = { ...revisionOf({ size: 3 }), ...(isQuorum && { quorum: { majorityOf: 3 } }) };
  const shell: NodeShell = {
    online: async () => new Set(),
    start: async () => '',
    read: async () => (answers ? DONE : { kind: 'running' }),
    readAll: async () => new Map(),
  };
  const records = [SLOW, 'i-peer'].map((id) => healthy(id, id === changed ? { healthSince: NOON + 1 } : {}));
  const check = (command: string, why: string) =>
    createLateHealthResultReader(runtime, revision, records, why)(
      shell,
      LOOK,
      [{ command, targets: [SLOW] }],
      runtime.clock.now(),
    );
  await check('first', '');
  await runtime.clock.advance(seconds * 1000);
  const late = await check('second', occasion);
  return late.answers.has(SLOW) ? 'answered' : late.running.includes(SLOW) ? 'running' : 'silent';
};

it('uses no answer from before a change', async () => {
  expect(await second({ changed: SLOW })).toBe('running');
  expect(await second({ changed: 'i-peer' })).toBe('answered');
  expect(await second({ changed: 'i-peer', isQuorum: true })).toBe('running');
  expect(await second({ occasion: 'after a drain' })).toBe('running');
});

it.each([
  [{ seconds: 120 }, 'answered'],
  [{ seconds: 121 }, 'running'],
  [{ seconds: 60, isQuorum: true }, 'answered'],
  [{ seconds: 61, isQuorum: true }, 'running'],
  [{ seconds: 34, answers: false }, 'running'],
  [{ seconds: 35, answers: false }, 'silent'],
  [{ seconds: 200, answers: false }, 'silent'],
])('with %j the node has the state %s', async (given, state) => {
  expect(await second(given)).toBe(state);
});
