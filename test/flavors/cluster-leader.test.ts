import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import type { MembersWithCurrentData } from '../../lib/core/cluster/current-members.js';
import { configHashOf } from '../../lib/core/spec/config-hash.js';
import { clusterFlavor } from '../../lib/flavors/cluster/index.js';
import { successResult } from '../../lib/local/models/machine.js';
import type { ProbeAnswer } from '../../lib/ports/flavor.js';
import { COMMANDS } from '../support/cluster-commands.js';

const addressOf = (at: number) => `10.0.1.1${at}`;
const allocation = { kind: 'logicalIds', logicalIds: [0, 1, 2].map(addressOf).map(logicalId) } as const;

/** A list with one letter for each place: `L`eader, `r`eplica, `c`opying, `u`nhealthy, or `-` for none. */
const prints = (letters: string, origin = 'admitted', abandoned = '') => {
  const Members = [...letters].flatMap((letter, at) => {
    const flags = { Leader: letter === 'L', Healthy: 'Lr'.includes(letter), Copying: letter === 'c' };
    return letter === '-' ? [] : { Name: `n${at}`, Address: addressOf(at), Votes: true, ...flags };
  });
  const output = JSON.stringify({ Quorum: true, Members });
  return [`stage started ${origin}`, `abandoned ${abandoned}`, 'exit 0', `output ${output}`];
};
const CRASHED = ['stage started admitted', 'exit 1'];
const WAITING = ['stage waiting'];
const SILENT: string[] = [];

/** The instances that are current, by place. `i-0` to `i-2` run now. */
const stored = (...ids: readonly string[]): MembersWithCurrentData => ({
  version: 7,
  members: Object.fromEntries(ids.flatMap((id, at) => (id === '' ? [] : [[addressOf(at), instanceId(id)]]))),
});
const ALL = stored('i-0', 'i-1', 'i-2');

const check = (current: MembersWithCurrentData, lines: readonly string[][], Quorum = 'leader') => {
  const members = lines.map((_, at) => ({ id: instanceId(`i-${at}`), privateIp: addressOf(at) }));
  const answer: ProbeAnswer = {
    kind: 'output',
    byInstance: new Map(members.map(({ id }, at) => [id, successResult(lines[at] ?? [])])),
  };
  const [properties, context] = [
    { ...COMMANDS, Quorum },
    { stack: 'us', group: groupId('db'), allocation, current },
  ];
  const health = [...clusterFlavor.judge(properties, context, members, answer).values()].map(
    (it) => it.health,
  );
  return { health, view: clusterFlavor.members(properties, context, answer, members) };
};

describe('the leader of a cluster', () => {
  it.each([
    ['is alone', 'read', ALL, [prints('L')]],
    ['has two crashed replicas', 'read', ALL, [prints('Luu'), CRASHED, CRASHED]],
    ['has one silent replica', 'read', ALL, [prints('Lr-'), prints('Lr-'), SILENT]],
    ['has as many silent members as followers', 'unreadable', ALL, [prints('L--'), CRASHED, SILENT]],
    ['has a silent member that is not current', 'read', stored('i-0'), [prints('L-'), SILENT]],
    ['is silent', 'unreadable', ALL, [SILENT, prints('Lrr'), prints('Lrr')]],
    ['is in no list', 'lost', ALL, [prints('rrr'), prints('rrr'), prints('rrr')]],
    ['is terminated, but listed', 'lost', ALL, [prints('rrL'), prints('rrL')]],
    ['was not current', 'lost', stored('', 'i-9'), [prints('L')]],
    ['is followed by a current member', 'read', stored('', 'i-1'), [prints('Lr'), prints('Lr')]],
    [
      'is named by a current member that cannot follow it',
      'lost',
      stored('', 'i-1'),
      [prints('Lu'), prints('Lu')],
    ],
    ['has returned with current data', 'read', stored('i-9'), [prints('L', 'returned')]],
    ['is an empty successor of a current member', 'lost', stored('i-9'), [prints('L')]],
    ['is the survivor of a recovery', 'read', stored('', 'i-9'), [prints('L', 'returned', 'current-7')]],
    ['survived an earlier recovery', 'lost', stored('', 'i-9'), [prints('L', 'returned', 'current-6')]],
  ])('that %s makes the member list %s', (_, kind, current, lines) => {
    const { view, health } = check(current, lines);
    expect(view?.kind).toBe(kind);
    if (kind !== 'read') expect(new Set(health)).toEqual(new Set(['unknown']));
  });

  it('has a rival only if that member may lead too', () => {
    expect(check(ALL, [prints('L--'), prints('-Lr'), prints('-Lr')]).view).toMatchObject({
      leaders: ['i-0', 'i-1'],
    });
    expect(check(ALL, [prints('LL'), prints('LL')]).view).toMatchObject({ leaders: ['i-0', 'i-1'] });
    expect(check(ALL, [prints('rLr'), prints('rLr'), prints('Lrr')]).view).not.toHaveProperty('leaders');
  });

  it('does not count a successor as current because its predecessor is listed', () => {
    const { view } = check(stored('i-0', 'i-8', 'i-9'), [prints('Lrr'), WAITING, ['stage booting']]);
    expect(view).toMatchObject({ current: { version: 8 } });
    expect(view).toHaveProperty('current.members', { [addressOf(0)]: 'i-0' });
  });

  it('admits one empty member at a time', () => {
    expect(check(ALL, [prints('L'), WAITING, WAITING]).view).toMatchObject({ next: 'i-1' });
    const { view } = check(ALL, [prints('Lc'), prints('Lc'), WAITING]);
    expect(view).not.toHaveProperty('next');
    expect(view).toMatchObject({ copies: { 'i-1': 'copying', 'i-2': 'queued' } });
  });
});

it.each(['leader', 'majority'])('a copying member is unknown with Quorum: %s', (Quorum) => {
  const lines = [prints('Lrc'), prints('Lrc'), prints('Lrc')];
  expect(check(ALL, lines, Quorum)).toMatchObject({
    health: ['healthy', 'healthy', 'unknown'],
    view: { copies: { 'i-2': 'copying' } },
  });
});

it('Quorum and Keep are left out of the config hash, but not those of a flavor plugin', () => {
  const changesHash = (Plugin: string) =>
    configHashOf({ Flavor: { Plugin, Properties: { Init: 'a' } } }) !==
    configHashOf({ Flavor: { Plugin, Properties: { Init: 'a', Quorum: 'leader', Keep: 1 } } });
  expect(['cluster', 'acme/store'].map(changesHash)).toEqual([false, true]);
});
