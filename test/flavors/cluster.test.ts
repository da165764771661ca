import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import { configHashOf } from '../../lib/core/spec/config-hash.js';
import { clusterFlavor } from '../../lib/flavors/cluster/index.js';
import { parseMajorityMemberList } from '../../lib/flavors/cluster/member-list.js';
import { successResult } from '../../lib/local/models/machine.js';
import type { FlavorMember, ProbeAnswer } from '../../lib/ports/flavor.js';
import { flavorContract } from '../contract/flavor-contract.js';
import { COMMANDS } from '../support/cluster-commands.js';

const ADDRESSES = ['10.0.1.10', '10.0.1.11', '10.0.1.12'] as const;
const allocation = { kind: 'logicalIds', logicalIds: ADDRESSES.map(logicalId) } as const;
const context = { stack: 'us', group: groupId('store'), allocation };

/** A list with one entry for each argument, changed by it. */
const list = (...changes: readonly object[]) =>
  JSON.stringify({
    Quorum: true,
    Members: changes.map((change, at) => ({
      Name: `n${at}`,
      Address: ADDRESSES[at],
      Votes: true,
      Healthy: true,
      Leader: at === 0,
      ...change,
    })),
  });
const started = (output: string, origin = 'founding') => [
  `stage started ${origin}`,
  'exit 0',
  `output ${output}`,
];
const WHOLE = started(list({}, {}, {}));
const NO_QUORUM = started('{"Quorum": false}');
const WAITING = ['stage waiting'];

const answerOf = (members: readonly FlavorMember[], lines: readonly string[][]): ProbeAnswer => ({
  kind: 'output',
  byInstance: new Map(members.map(({ id }, at) => [id, successResult(lines[at] ?? [])])),
});

/** The first `established` members have been healthy. */
const check = (established: number, ...lines: readonly string[][]) => {
  const members = lines.map(
    (_, at): FlavorMember => ({
      id: instanceId(`i-${at}`),
      privateIp: ADDRESSES[at] ?? '',
      ...(at < established ? { isEstablished: true } : {}),
    }),
  );
  const answer = answerOf(members, lines);
  const reports = [...clusterFlavor.judge(COMMANDS, context, members, answer).values()];
  return {
    reports,
    health: reports.map(({ health }) => health),
    view: clusterFlavor.members(COMMANDS, context, answer, members),
  };
};

flavorContract('cluster', () => clusterFlavor, {
  good: [
    { title: 'Init and three commands', properties: COMMANDS, allocation },
    {
      title: 'every key',
      properties: {
        ...COMMANDS,
        Init: ['#!/bin/sh', "echo 'a'"],
        Stop: 'a',
        Recover: 'b',
        DataDir: '/srv/a',
      },
      allocation,
    },
  ],
  bad: [
    { title: 'an empty command', properties: { ...COMMANDS, Leave: ' ' }, allocation, path: 'Leave' },
    {
      title: 'a long command',
      properties: { ...COMMANDS, Remove: 'x'.repeat(4_001) },
      allocation,
      path: 'Remove',
    },
    { title: 'an empty Init', properties: { ...COMMANDS, Init: [] }, allocation, path: 'Init' },
    {
      title: 'a quote in DataDir',
      properties: { ...COMMANDS, DataDir: "/a'b" },
      allocation,
      path: 'DataDir',
    },
    { title: 'cattle', properties: COMMANDS, allocation: { kind: 'size', size: 3 }, path: '' },
  ],
  healthyAnswer: (members) => answerOf(members, [WHOLE, WHOLE, WHOLE]),
});

describe('a member list', () => {
  it.each([
    ['printed nothing', ''],
    ['must be a JSON object', 'null'],
    ['Quorum in its output must be true or false', '{"Quorum": "true"}'],
    ['Members[1].Healthy in its output', list({}, { Healthy: null }, {})],
    ['Members[2].Address in its output', list({}, {}, { Address: '10.0.1.31:4647' })],
    ...['$(id)', 'a b', '*', '-rf', "a'", 'a\n', ''].map((Name) => [
      'Members[2].Name',
      list({}, {}, { Name }),
    ]),
    ['has 10.0.1.11 twice', list({}, {}, { Address: ADDRESSES[1] })],
    ['the name of another', list({}, {}, { Name: 'n0' })],
    ['lacks its own address', list({ Address: '10.0.9.9' }, {}, {})],
    ['more than one leader', list({}, {}, { Leader: true })],
    ['only 1 of 3 voters', list({}, { Healthy: false }, { Healthy: false })],
    ['only 1 of the 3 members', list({})],
    ['only 1 of the 3 members', list({}, { Votes: false }, { Votes: false })],
  ])('is not usable: %s (%#)', (why, output) => {
    expect(parseMajorityMemberList(output, ADDRESSES[0], ADDRESSES)).toMatchObject({
      kind: 'unusable',
      why: expect.stringContaining(why),
    });
  });
});

describe('the flavor cluster', () => {
  const LAST_DOWN = started(list({}, {}, { Healthy: false }));

  it('reports a member as unhealthy only if all usable member lists agree', () => {
    expect(check(3, LAST_DOWN, LAST_DOWN, []).health).toEqual(['healthy', 'healthy', 'unhealthy']);
    expect(check(3, LAST_DOWN, WHOLE, []).health).toEqual(['healthy', 'healthy', 'unknown']);
  });

  it('accepts the quorum of members that have returned with their data, but not that of empty ones', () => {
    const others = (origin: string) =>
      started(list({ Healthy: false, Leader: false }, { Leader: true }, {}), origin);
    const healthWith = (origin: string) => check(1, [], others(origin), others(origin)).health;
    expect(healthWith('returned')).toEqual(['unhealthy', 'healthy', 'healthy']);
    expect(healthWith('admitted')).toEqual(['unknown', 'unknown', 'unknown']);
  });

  it('keeps what a command printed out of reasons', () => {
    const { reports, view } = check(1, started('token hunter2'));
    expect(reports[0]?.output).toBe('token hunter2');
    expect(JSON.stringify([reports[0]?.reason, view])).not.toContain('hunter2');
  });

  it('reports a lost quorum only after the founding, and if no member claims one', () => {
    expect(check(3, NO_QUORUM, [], []).view?.kind).toBe('lost');
    expect(check(0, started('{"Quorum": false}', 'returned')).view?.kind).toBe('lost');
    expect(check(0, NO_QUORUM, [], []).view?.kind).toBe('unreadable');
    expect(check(3, NO_QUORUM, started(list({}, { Address: 'a' })), []).view?.kind).toBe('unreadable');
  });

  it('admits a successor without a member list only while a majority is still founding', () => {
    expect(check(0, NO_QUORUM, NO_QUORUM, WAITING).view).toMatchObject({ next: 'i-2' });
    expect(check(0, NO_QUORUM, WAITING, WAITING).view).not.toHaveProperty('next');
    expect(check(2, NO_QUORUM, NO_QUORUM, WAITING).view).not.toHaveProperty('next');
  });

  it('admits no member while another may be joining', () => {
    const alone = started(list({}));
    expect(check(1, alone, WAITING, WAITING).view).toMatchObject({ next: 'i-1' });
    for (const other of [['stage starting'], NO_QUORUM, []])
      expect(check(1, alone, other, WAITING).view).not.toHaveProperty('next');
  });

  it.each(['Members', 'Leave', 'Remove', 'Stop', 'Recover'])(
    'is the only flavor that leaves %s out of the config hash',
    (key) => {
      const hashes = (Plugin: string) =>
        ['a', 'b'].flatMap((text) => {
          const flavor = { Plugin, Properties: { [key]: text } };
          return [flavor, { Plugin: 'combo', Properties: [flavor] }].map((Flavor) =>
            configHashOf({ Flavor }),
          );
        });
      expect([new Set(hashes('cluster')).size, new Set(hashes('acme/store')).size]).toEqual([2, 4]);
    },
  );
});
