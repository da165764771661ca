import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type DiffLine, diffLines } from '../../../lib/cli/diff-lines.js';
import { formatCellStatusCounts } from '../../../lib/console/page/format/bucket.js';
import { listedMembers } from '../../../lib/console/page/format/cluster.js';
import { eventStyleOf } from '../../../lib/console/page/format/event-look.js';
import { foldRollouts } from '../../../lib/console/page/format/fold-rollouts.js';
import { groupStatusBadge, sortGroupsByAttention } from '../../../lib/console/page/format/group-status.js';
import { fleetHeadlineOf } from '../../../lib/console/page/format/headline.js';
import { matchingEvents } from '../../../lib/console/page/format/matching-events.js';
import { matchingGroups } from '../../../lib/console/page/format/matching-groups.js';
import { cellForArrowKey } from '../../../lib/console/page/format/next-cell.js';
import { planSummaryText } from '../../../lib/console/page/format/plans.js';
import {
  rolloutCompletedShare,
  rolloutFactsText,
  rolloutReasonText,
} from '../../../lib/console/page/format/rollout.js';
import { splitSentenceParts } from '../../../lib/console/page/format/words.js';
import { cellAriaLabel, squaresByZone } from '../../../lib/console/page/format/zones.js';
import { EVENT_NAMES } from '../../../lib/core/group/group-event.js';
import { PROBLEM_NAMES } from '../../../lib/core/problem/problem.js';
import { blocked, cellsOf, progressing, rolloutOf, summaryOf } from './support/scenes.js';

const group = (id: string, changes: Parameters<typeof summaryOf>[2] = {}) =>
  summaryOf(id, cellsOf(['healthy', 'healthy']), changes);

describe('the diff of two texts', () => {
  it('keeps the lines around a change and counts the others', () => {
    const before = ['a', 'b', 'c', 'd', 'e', 'f'].join('\n');
    expect(diffLines(before, before.replace('f', 'g'), 1)).toEqual([
      { kind: 'skip', count: 4 },
      { kind: 'same', text: 'e' },
      { kind: 'removed', text: 'f' },
      { kind: 'added', text: 'g' },
    ]);
  });

  it('never loses or invents a line', () => {
    const text = fc.array(fc.constantFrom('a', 'b', 'c', '}'), { minLength: 1, maxLength: 12 });
    const side = (lines: readonly DiffLine[], without: 'added' | 'removed') =>
      lines.flatMap((line) => (line.kind === 'skip' || line.kind === without ? [] : [line.text]));
    fc.assert(
      fc.property(text, text, (before, after) => {
        // The same text twice is one line that says so.
        fc.pre(before.join() !== after.join());
        const lines = diffLines(before.join('\n'), after.join('\n'), 100);
        expect(side(lines, 'added')).toEqual(before);
        expect(side(lines, 'removed')).toEqual(after);
      }),
    );
  });

  it('finds scattered changes in a long text, and gives up the search when there are too many', () => {
    const text = (every: number) =>
      Array.from({ length: 20_001 }, (_, line) => (line % every === 0 ? `${line}!${every}` : line)).join(
        '\n',
      );
    const removed = (before: string, after: string) =>
      diffLines(before, after).filter(({ kind }) => kind === 'removed').length;
    expect(removed(text(1_000), text(2_000))).toBe(21);
    expect(removed(text(10), text(20))).toBe(20_001);
  });

  it('marks every line of a new text as added', () => {
    expect(diffLines('', 'a\nb').map(({ kind }) => kind)).toEqual(['added', 'added']);
  });
});

describe('the state of a group', () => {
  it('is shown by the name that the API reports, and is blue only while the group is progressing', () => {
    for (const name of PROBLEM_NAMES) {
      const { word, tone } = groupStatusBadge(blocked('web', name, ''));
      expect([word, ['bad', 'doubt'].includes(tone)]).toEqual([name, true]);
    }
    expect(groupStatusBadge({ state: progressing('scaling in') })).toMatchObject({
      word: 'scaling in',
      tone: 'busy',
    });
  });

  it('puts the worst first, then the progressing groups, then the others by name', () => {
    const groups = [
      group('b'),
      group('a'),
      group('z', blocked('z', 'breaker open', '')),
      group('y', blocked('y', 'rollout stopped', '')),
      group('x', blocked('x', 'quorum lost', '')),
      group('c', { state: progressing('updating') }),
    ];
    expect(sortGroupsByAttention(groups).map(({ id }) => id)).toEqual(['x', 'z', 'y', 'c', 'a', 'b']);
  });

  it('is found by its name, its state and its cause', () => {
    const groups = [
      group('web-eu', blocked('web-eu', 'rollout failed', 'revision 3: 2 failed')),
      group('web-us'),
      group('db', { frozen: true }),
    ];
    const found = (filter: string) => matchingGroups(groups, filter).map(({ id }) => id);
    expect(found('web')).toEqual(['web-eu', 'web-us']);
    expect(found('WEB Converged')).toEqual(['web-us']);
    expect([found(' 2 failed '), found('blocked'), found('frozen')]).toEqual([
      ['web-eu'],
      ['web-eu'],
      ['db'],
    ]);
    expect([found(''), found('mail')]).toEqual([['web-eu', 'web-us', 'db'], []]);
  });
});

describe('the headline', () => {
  it('reports that all is well when there are no problems', () => {
    expect(fleetHeadlineOf([]).title).toBe('No groups yet');
    expect(fleetHeadlineOf([group('a')])).toEqual({
      title: 'The group is converged',
      more: '2 healthy instances, 2 declared',
    });
    expect(fleetHeadlineOf([group('a'), group('b')]).title).toBe('Both groups are converged');
    const unwatched = group('b', { state: { name: 'unwatched', condition: 'inactive' } });
    expect(fleetHeadlineOf([group('a'), unwatched]).title).toBe('The group is converged');
    expect(fleetHeadlineOf([unwatched]).title).toBe('No group is watched');
    const busy = group('b', { state: progressing('launching') });
    expect(fleetHeadlineOf([busy]).title).toBe('The group is progressing');
    expect(fleetHeadlineOf([group('a'), busy]).title).toBe('1 of 2 groups is progressing');
  });

  it('counts the groups that need attention, unless the data is stale', () => {
    const troubled = group('z', blocked('z', 'quorum lost', ''));
    expect(fleetHeadlineOf([group('a'), troubled]).title).toBe('1 group needs attention');
    const silent = group('prod-us/a', { unobserved: true });
    expect(fleetHeadlineOf([silent, group('prod-eu/a')]).title).toBe('The fleet of prod-us is not observed');
    expect(fleetHeadlineOf([silent]).title).toBe('The fleet is not observed');
  });
});

describe('cells', () => {
  it('are grouped by zone name, with zoneless cells last, and numbered consecutively', () => {
    const cells = cellsOf(['healthy', 'healthy', 'healthy', 'missing']).map((cell, index) =>
      index === 0 ? { bucket: cell.bucket, reason: cell.reason } : cell,
    );
    const zones = squaresByZone(cells, cells.length);
    expect(zones.map(({ zone }) => zone)).toEqual(['local-1a', 'local-1b', 'local-1c', '']);
    expect(zones.flatMap(({ places }) => places.map(({ index }) => index))).toEqual([0, 1, 2, 3]);
  });

  it('have a description for screen readers', () => {
    expect(
      cellAriaLabel({
        bucket: 'healthy',
        instance: 'i-1',
        logicalId: '10.0.0.1',
        leader: true,
        reason: 'leads',
      }),
    ).toBe('i-1, 10.0.0.1, leader, healthy, leads');
    expect(cellAriaLabel({ bucket: 'later', reason: 'a group grows last' })).toBe(
      'planned instance, after rollout, a group grows last',
    );
    expect(formatCellStatusCounts({ missing: 1, healthy: 3, later: 2 })).toBe(
      '3 healthy, 1 missing, 2 after rollout',
    );
    expect(formatCellStatusCounts({ healthy: 1, outdated: 3, blocked: 2 })).toBe(
      '4 healthy (3 outdated), 2 launching (2 blocked)',
    );
  });

  const grid = [0, 1, 2, 3, 4].map((index) => ({ x: (index % 3) * 20, y: Math.floor(index / 3) * 20 }));

  it.each([
    [0, 'ArrowRight', 1],
    [0, 'ArrowLeft', undefined],
    [1, 'ArrowDown', 4],
    [2, 'ArrowDown', 4],
    [4, 'ArrowUp', 1],
    [4, 'ArrowRight', undefined],
    [2, 'Home', 0],
    [2, 'End', 4],
    [2, 'x', undefined],
  ])('move the focus from %i by %s to %s', (at, key, to) => expect(cellForArrowKey(grid, at, key)).toBe(to));
});

describe('rollouts, plans and events', () => {
  it('show the progress of a rollout', () => {
    expect(rolloutFactsText(rolloutOf({ failures: 1 }))).toBe('1 in health checks · 1 failure');
    expect(rolloutReasonText('rolled-back', 'rolled back: 1 failed')).toBe('1 failed');
    expect(rolloutReasonText('paused', 'checkpoint: 2 of 4')).toBe('checkpoint: 2 of 4');
    expect([
      rolloutCompletedShare({ replaced: 0, total: 0 }),
      rolloutCompletedShare({ replaced: 1, total: 4 }),
    ]).toEqual([1, 0.25]);
  });

  it('count the groups that change', () => {
    const plan = { group: 'web', plan: 'Terminating 6', changed: true, destroys: 0, warnings: [] };
    expect([planSummaryText([plan]), planSummaryText([plan, { ...plan, changed: false }])]).toEqual([
      'changes 1 group',
      'changes 1 of 2 groups',
    ]);
  });

  it('find events that match every search word, newest first', () => {
    const events = [
      { key: '1', time: 1, event: 'instance.gone', instance: 'i-1', reason: 'ended' },
      { key: '2', time: 2, event: 'instance.healthy', instance: 'i-1', reason: 'joined' },
      { key: '3', time: 3, event: 'group.converged', reason: 'all' },
    ];
    expect(matchingEvents(events, 'I-1').map(({ key }) => key)).toEqual(['2', '1']);
    expect(matchingEvents(events, 'i-1 joined').map(({ key }) => key)).toEqual(['2']);
  });

  it('collapse a rollout into one entry, and give each failure its own', () => {
    const names = [
      'instance.healthy',
      'rollout.started',
      'launch.ordered',
      'instance.launched',
      'instance.unhealthy',
      'instance.healthy',
      'rollout.progressed',
      'instance.destroyed',
      'rollout.succeeded',
      'instance.launched',
      'rollout.started',
      'instance.draining',
    ];
    const events = names.map((event, time) => ({
      key: String(time).padStart(2, '0'),
      time,
      event,
      reason: '',
    }));
    const folds = foldRollouts([...events].reverse());
    expect(folds.map(({ newest, events: all }) => [newest.event, all.length])).toEqual([
      ['rollout.started', 2],
      ['instance.launched', 1],
      ['rollout.succeeded', 7],
      ['instance.unhealthy', 1],
      ['instance.healthy', 1],
    ]);
    expect(folds.flatMap((fold) => fold.events)).toHaveLength(events.length);
  });

  it('include the ID of an instance that a plugin launched', () => {
    expect(splitSentenceParts('i-x0a1b2c3d4e5f6001')).toMatchObject([{ kind: 'id' }]);
  });

  it('recognize IDs and timestamps in text', () => {
    const told = 'i-0a1b2c3d4e5f60001: not healthy since 2026-11-22T11:56:40.120Z (grace 10m)';
    expect(splitSentenceParts(told).map(({ kind, word }) => [kind, word])).toEqual([
      ['id', 'i-0a1b2c3d4e5f60001'],
      ['text', ': not healthy since '],
      ['time', '2026-11-22T11:56:40.120Z'],
      ['text', ' (grace 10m)'],
    ]);
    const parts = fc.constantFrom('i-0a1b2c3d', '2026-11-22T11:56:40Z', ' ', 'i-', 'subnet-1', ': ');
    fc.assert(
      fc.property(fc.array(parts), (words) => {
        const sentence = words.join('');
        const found = splitSentenceParts(sentence);
        expect(found.map(({ word }) => word).join('')).toBe(sentence);
        expect(found.every(({ word, at }) => sentence.startsWith(word, at))).toBe(true);
      }),
    );
  });

  it('leave text alone that only looks like a time', () => {
    expect(splitSentenceParts('frozen until 2026-13-45T99:00:00Z').map(({ kind }) => kind)).toEqual([
      'text',
      'text',
    ]);
  });

  it('give failures a distinct icon, and every event an icon', () => {
    expect(eventStyleOf('rollout.failed').sign).toBe('cross');
    expect(EVENT_NAMES.map((name) => eventStyleOf(name)).every(({ sign }) => sign !== undefined)).toBe(true);
    expect(eventStyleOf('odd.unheard-of')).toEqual({ tone: 'still', sign: 'dot' });
  });
});

describe('the member list', () => {
  it('lists voters and unreachable members, the leader first', () => {
    const member = (name: string, changes = {}) => ({
      name,
      role: 'r',
      votes: true,
      reachable: true,
      leader: false,
      ...changes,
    });
    const { listed, others } = listedMembers([
      member('w1', { votes: false }),
      member('w2', { votes: false, reachable: false }),
      member('m1'),
      member('m2', { leader: true }),
    ]);
    expect(listed.map(({ name }) => name)).toEqual(['m2', 'm1', 'w2']);
    expect(others).toBe(1);
  });
});
