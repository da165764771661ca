import { describe, expect, it } from 'vitest';
import { CommandFailure } from '../../../lib/cli/failure.js';
import { runConsoleAction } from '../../../lib/console/act.js';
import { parseAction } from '../../../lib/console/parse-action.js';
import type { ConsoleAction } from '../../../lib/console/protocol.js';
import { aTarget, type TestTarget } from './a-target.js';

const COMMITTED = { ID: 'web', Plan: 'Scaling', Changed: true, Destroys: 0, Warnings: [] };

const acting = (target: TestTarget, more: { where?: 'local' | 'aws'; readOnly?: string } = {}) => ({
  target,
  where: more.where ?? 'local',
  requestId: () => 'request-1',
  readOnly: more.readOnly,
});

const spec = (size: number) =>
  JSON.stringify({
    groups: {
      web: {
        Properties: {
          Allocation: { Size: size },
          Instance: {
            Plugin: 'aws/ec2-instance',
            Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } },
          },
          Flavor: { Plugin: 'vanilla', Properties: {} },
        },
      },
    },
  });

describe('an action of the page', () => {
  const asked: readonly (readonly [ConsoleAction, string, unknown])[] = [
    [
      { kind: 'scale', group: 'web', size: 5, confirm: true },
      'Group.SetSize',
      { ID: 'web', Size: 5, RequestId: 'request-1', Confirm: true },
    ],
    [
      { kind: 'scale', group: 'web', size: 5, pretend: true },
      'Group.SetSize',
      { ID: 'web', Size: 5, Pretend: true, RequestId: 'request-1' },
    ],
    [
      { kind: 'resume', group: 'web', revision: 2, checkpoint: 0 },
      'Group.Resume',
      { ID: 'web', Revision: 2, Checkpoint: 0, RequestId: 'request-1' },
    ],
    [{ kind: 'stop-update', group: 'web' }, 'Group.StopUpdate', { ID: 'web', RequestId: 'request-1' }],
    [
      { kind: 'rollback', group: 'web', revision: 3, pretend: true },
      'Group.Rollback',
      { ID: 'web', Revision: 3, Pretend: true, RequestId: 'request-1' },
    ],
    [{ kind: 'restart', group: 'web' }, 'Group.Restart', { ID: 'web', RequestId: 'request-1' }],
    [
      { kind: 'replace', group: 'web', instances: ['i-1'] },
      'Group.ReplaceInstances',
      { ID: 'web', Instances: ['i-1'], RequestId: 'request-1' },
    ],
    [
      { kind: 'replace', group: 'web', instances: ['i-1'], pretend: true },
      'Group.ReplaceInstances',
      { ID: 'web', Instances: ['i-1'], Pretend: true, RequestId: 'request-1' },
    ],
    [
      { kind: 'freeze', reason: 'incident', for: '2h' },
      'Group.Freeze',
      { Reason: 'incident', For: '2h', RequestId: 'request-1' },
    ],
    [
      { kind: 'set-aside', group: 'web', instance: 'i-1', as: 'standby', reason: 'a leak', for: '4h' },
      'Group.SetAside',
      { ID: 'web', Instance: 'i-1', As: 'standby', Reason: 'a leak', For: '4h', RequestId: 'request-1' },
    ],
    [
      { kind: 'take-back', group: 'web', instance: 'i-1', as: 'protected' },
      'Group.TakeBack',
      { ID: 'web', Instance: 'i-1', As: 'protected', RequestId: 'request-1' },
    ],
    [{ kind: 'thaw', group: 'web' }, 'Group.Thaw', { ID: 'web', RequestId: 'request-1' }],
    [
      { kind: 'override-breaker', group: 'web', for: '30m' },
      'Group.OverrideBreaker',
      { ID: 'web', For: '30m', RequestId: 'request-1' },
    ],
    [{ kind: 'kill', instance: 'i-1' }, 'Cloud.Kill', { ID: 'i-1' }],
    [
      { kind: 'fill-zone', zone: 'eu-west-1a' },
      'Cloud.Fault',
      { Rule: { kind: 'no-capacity', zone: 'eu-west-1a' } },
    ],
    [{ kind: 'lose-events' }, 'Cloud.Fault', { Rule: { kind: 'events', how: 'never' } }],
    [
      { kind: 'throttle', seconds: 20 },
      'Cloud.Fault',
      { Rule: { kind: 'throttle', service: 'EC2', forMs: 20_000 } },
    ],
    [{ kind: 'remove-fault', id: 7 }, 'Cloud.RemoveFault', { ID: 7 }],
    [{ kind: 'clock', speed: 0 }, 'Cloud.SetSpeed', { Speed: 0 }],
  ];

  it.each(asked)('%j makes one API call', async (action, method, params) => {
    const target = aTarget({
      'Group.SetSize': () => COMMITTED,
      'Group.Resume': () => ({ ID: 'web', Approved: true }),
      'Group.StopUpdate': () => ({ ID: 'web' }),
      'Group.Rollback': () => COMMITTED,
      'Group.Restart': () => COMMITTED,
      'Group.ReplaceInstances': () => COMMITTED,
      'Group.Freeze': () => ({ Groups: ['web'] }),
      'Group.SetAside': ({ ID, Instance, As }) => ({ ID, Instance, As, Until: '2026-01-01T00:00:00Z' }),
      'Group.TakeBack': ({ ID, Instance, As }) => ({ ID, Instance, As, Changed: true }),
      'Group.Thaw': () => ({ Groups: ['web'] }),
      'Group.OverrideBreaker': () => ({ ID: 'web', Until: '2026-01-01T00:00:00Z' }),
      'Cloud.Kill': () => ({}),
      'Cloud.Fault': () => ({ ID: 1 }),
      'Cloud.RemoveFault': () => ({ ID: 7 }),
      'Cloud.SetSpeed': () => ({ Now: 1, Speed: 0 }),
    });
    expect(parseAction(action)).toEqual({ action });
    expect(await runConsoleAction(acting(target), action)).toMatchObject({ ok: true });
    expect(target.calls).toEqual([[method, params]]);
  });

  it('shows what a document would change, compared with the current spec', async () => {
    const target = aTarget({
      'Group.CommitGroups': () => ({ Groups: [COMMITTED] }),
      'Group.Inspect': () => ({
        ID: 'web',
        Revision: 1,
        Spec: { ID: 'web', Properties: JSON.parse(spec(2)).groups.web.Properties },
      }),
    });
    const answer = await runConsoleAction(acting(target), { kind: 'plan', text: spec(3) });
    const [plan] = answer.ok && answer.result.kind === 'plans' ? answer.result.plans : [];
    expect(plan).toMatchObject({ group: 'web', plan: 'Scaling', changed: true });
    expect(plan?.after).toBe(plan?.before?.replace('"Size": 2', '"Size": 3'));
    expect(target.calls[0]).toMatchObject(['Group.CommitGroups', { Pretend: true }]);
  });

  it('reports every error in a document with its position, and makes no API call', async () => {
    const target = aTarget({});
    const answer = await runConsoleAction(acting(target), {
      kind: 'plan',
      text: spec(3).replace('"Size"', '"Sizze"'),
    });
    const { issues } = answer.ok ? { issues: [] } : answer.error;
    expect(issues).toContainEqual({
      path: 'groups.web.Properties.Allocation.Sizze',
      message: 'unknown key "Sizze"; did you mean "Size"?',
      line: 1,
      column: 47,
    });
    expect(target.calls).toEqual([]);
  });

  it("returns the error's name, so that the page knows when to prompt", async () => {
    const target = aTarget({
      'Group.SetSize': () => {
        throw new CommandFailure('ConfirmationNeeded', 'destroys 3 instances at once');
      },
    });
    expect(await runConsoleAction(acting(target), { kind: 'scale', group: 'web', size: 0 })).toEqual({
      ok: false,
      error: { code: 'ConfirmationNeeded', message: 'destroys 3 instances at once', issues: [] },
    });
  });

  it('reads the spec of an older revision', async () => {
    const target = aTarget({
      'Group.Inspect': ({ Revision = 3 }) => ({
        ID: 'web',
        Revision,
        Spec: { ID: 'web', Properties: { Allocation: { Size: Revision } } },
      }),
    });
    expect(parseAction({ kind: 'spec', group: 'web', revision: 2 })).toHaveProperty('action');
    const answer = await runConsoleAction(acting(target), { kind: 'spec', group: 'web', revision: 2 });
    expect(answer).toMatchObject({ ok: true, result: { text: expect.stringContaining('"Size": 2') } });
  });

  it('reads older events, also for a read-only page', async () => {
    const Events = [
      { Key: '1', Time: '2026-11-22T12:00:00Z', Event: 'group.committed', Group: 'web', Reason: 'r' },
    ];
    const target = aTarget({ 'Group.Events': () => ({ Events }) });
    const action = { kind: 'events', group: 'web', before: '2' } as const;
    expect(parseAction(action)).toEqual({ action });
    expect(await runConsoleAction(acting(target, { readOnly: 'look only' }), action)).toEqual({
      ok: true,
      result: {
        kind: 'events',
        events: [
          { key: '1', time: Date.parse('2026-11-22T12:00:00Z'), event: 'group.committed', reason: 'r' },
        ],
        all: true,
      },
    });
    expect(target.calls).toEqual([['Group.Events', { ID: 'web', Before: '2', Limit: 200 }]]);
  });

  it('changes nothing from a read-only page', async () => {
    const target = aTarget({ 'Group.Resume': () => ({ ID: 'web', Approved: true }) });
    const answer = await runConsoleAction(acting(target, { readOnly: 'look only' }), {
      kind: 'resume',
      revision: 2,
      group: 'web',
    });
    expect(answer).toMatchObject({ ok: false, error: { code: 'NotAllowed', message: 'look only' } });
    expect(target.calls).toEqual([]);
  });

  it('refuses fault injection on AWS', async () => {
    const target = aTarget({ 'Cloud.Terminate': () => ({}) });
    const answer = await runConsoleAction(acting(target, { where: 'aws' }), {
      kind: 'terminate',
      instance: 'i-1',
    });
    expect(answer).toMatchObject({ ok: false, error: { code: 'NotAllowed' } });
    expect(target.calls).toEqual([]);
  });
});

describe('a request of a page', () => {
  it.each([
    [undefined],
    [{ kind: 'destroy', group: 'web' }],
    [{ kind: 'scale', group: 'web', size: -1 }],
    [{ kind: 'clock', speed: 1_000 }],
    [{ kind: 'resume', group: 'web', revision: 2, extra: 1 }],
  ])('is refused when it is not a valid action: %j', (value) => {
    expect(parseAction(value)).toHaveProperty('issues');
  });
});

it('reconnects the instances that are cut off when it removes every fault', async () => {
  const target = aTarget({
    'Cloud.ClearFaults': () => ({}),
    'Cloud.List': () => ({ Instances: [{ ID: 'i-1' }, { ID: 'i-2', CutOff: true }] }) as never,
    'Cloud.Reconnect': () => ({}),
  });
  await runConsoleAction({ target, where: 'local', requestId: () => 'r' }, { kind: 'clear-faults' });
  expect(target.calls.slice(2)).toEqual([['Cloud.Reconnect', { ID: 'i-2' }]]);
});
