import type { GroupDetail, InstanceCell, InstanceCellStatus } from '../../../../lib/console/protocol.js';
import {
  blocked,
  cellsOf,
  detailOf,
  NOW,
  progressing,
  rolloutOf,
  type Scene,
  scene,
  summaryOf,
} from './scenes.js';

const DAY = 86_400_000;
const SMALLER_AT = NOW + 420_000;

const many = (count: number, bucket: InstanceCellStatus): readonly InstanceCellStatus[] =>
  Array.from({ length: count }, () => bucket);

const leading = (cells: readonly InstanceCell[]): readonly InstanceCell[] =>
  cells.map((cell, index) => ({
    ...cell,
    role: 'manager',
    reason: index === 0 ? 'running, leads the swarm' : 'running, a manager of the swarm',
    ...(index === 0 ? { leader: true as const } : {}),
  }));

const managers = (): GroupDetail => {
  const cells = leading(cellsOf(many(3, 'healthy'), 2));
  return detailOf(summaryOf('managers', cells), cells, {
    flavor: 'swarm/manager',
    cluster: {
      quorum: 'kept',
      reason: '3 of 3 managers are reachable, 2 are needed',
      askedAt: NOW - 40_000,
      members: cells.map(({ instance = '', privateIp = '', leader }, index) => ({
        name: `node-${index + 1}`,
        instance,
        address: privateIp,
        role: 'manager',
        votes: true,
        reachable: index !== 2,
        leader: leader === true,
      })),
    },
  });
};

const group = (
  id: string,
  buckets: readonly InstanceCellStatus[],
  seed: number,
  changes: Partial<GroupDetail> = {},
) => {
  const cells = cellsOf(buckets, seed);
  return detailOf(summaryOf(id, cells, changes), cells, changes);
};

/** A converged group with a retained instance, and a replacement that waits for a window. */
const withRetained = (): GroupDetail => {
  const cells = cellsOf(['healthy', 'healthy', 'standby'], 5).map(({ role: _, ...cell }) =>
    cell.bucket === 'standby'
      ? { ...cell, retained: true as const, reason: 'retained (BeforeEnd failed: no disk)' }
      : cell,
  );
  const waits = [
    {
      what: 'replace 2 instances (past its Lifetime)',
      why: 'its maintenance window is closed',
      until: NOW + 3 * DAY + 60_000,
    },
  ];
  return detailOf(summaryOf('jobs', cells), cells, { waits });
};

/** Two hundred groups of a few instances, most of them converged. */
const twoHundred = (): readonly GroupDetail[] =>
  Array.from({ length: 200 }, (_, index) => {
    const id = `${['web', 'api', 'worker', 'cache', 'search'][index % 5]}-${String(index).padStart(3, '0')}`;
    if (index === 41)
      return group(id, [...many(3, 'healthy'), ...many(4, 'unhealthy')], index, {
        ...blocked(id, 'breaker open', '4 of 7 failed within 10 m, more than 2'),
      });
    if (index === 77)
      return group(id, [...many(4, 'outdated'), 'unhealthy'], index, {
        ...blocked(id, 'rollout failed', 'revision 12 failed: i-0a1b2c3d4e5f60001 was never healthy'),
      });
    if (index === 120)
      return group(id, ['healthy', 'healthy', 'missing'], index, {
        ...blocked(id, 'diverged', '1 of 3 missing'),
      });
    if (index % 50 === 3)
      return group(id, [...many(3, 'healthy'), 'booting', ...many(4, 'outdated')], index, {
        state: progressing('updating', 'revision 4: 3 of 8 done'),
      });
    return group(id, many(3 + (index % 6), 'healthy'), index, { marks: [] });
  });

const APPROVAL = blocked('web', 'awaiting approval', 'revision 3: 4 of 8 done', { canRollBack: true });
const FAILED = blocked(
  'web',
  'rollout failed',
  'revision 3 failed: i-0a219072000: never healthy since its launch at 2026-03-01T14:01:00.000Z (is not in the swarm)',
  { canRollBack: true, instance: 'i-0a219072000' },
);
const problemOf = ({ problems: [problem] }: typeof FAILED) => (problem === undefined ? {} : { problem });

const calm = [managers(), group('workers', many(5, 'healthy'), 3)];

/** Every state that somebody should be able to read at a glance. */
export const STORIES: Readonly<Record<string, { readonly scene: Scene; readonly group?: string }>> = {
  empty: { scene: scene({ details: [] }) },
  fleet: {
    scene: scene({
      details: [
        ...calm,
        group('web', [...many(6, 'healthy'), 'booting', 'missing'], 4, {
          reasons: ['1 missing: no room in local-1b until 14:05:10'],
          state: progressing('launching', '1 of 8 missing'),
        }),
        group('etcd', [...many(2, 'healthy'), 'unhealthy'], 5, {
          ...blocked('etcd', 'quorum lost', '1 of 3 members answers, 2 are needed'),
        }),
        group('batch', [...many(3, 'healthy'), ...many(5, 'outdated')], 6, {
          ...blocked('batch', 'awaiting approval', 'revision 3: 3 of 8 done'),
        }),
        group('render', many(60, 'healthy'), 7),
        group('frozen-pets', many(3, 'healthy'), 8, { frozen: true }),
      ],
      notices: [
        {
          level: 'notice',
          name: 'evacuation',
          zone: 'local-1a',
          cause: '<b>power</b> failure; 5 still in the zone',
          until: NOW + 3_600_000,
          next: [{ command: 'holdfast evacuate', does: 'lists the instances that are still in the zone' }],
        },
      ],
    }),
  },
  groups: { scene: scene({ details: twoHundred() }) },
  converging: {
    scene: scene({
      details: [
        managers(),
        group(
          'workers',
          ['healthy', 'booting', 'waiting', 'launching', 'blocked', 'standby', 'stopped', 'missing'],
          3,
          {
            reasons: ['1 missing', '2 booting, within their grace of 30 s'],
            divergentSince: NOW - 9_000,
          },
        ),
      ],
    }),
    group: 'workers',
  },
  checkpoint: {
    scene: scene({
      details: [
        ...calm,
        group('web', [...many(4, 'healthy'), ...many(4, 'outdated')], 4, {
          state: APPROVAL.state,
          rollout: rolloutOf({
            status: 'paused',
            ...problemOf(APPROVAL),
            replaced: 4,
            batch: 0,
            reason: 'at the checkpoint of 50 %: 4 of 8 are replaced and healthy',
            waitsFor: 'waiting for an approval',
            steps: [
              { kind: 'canary', upTo: 1, state: 'done' },
              { kind: 'canary-bake', waitMs: 300_000, state: 'done' },
              { kind: 'replace', upTo: 4, state: 'done' },
              { kind: 'checkpoint', atPercent: 50, wait: 'approval', state: 'current' },
              { kind: 'replace', upTo: 8, state: 'pending' },
              { kind: 'bake', waitMs: 600_000, state: 'pending' },
            ],
            approvable: true,
            resumable: true,
            stoppable: false,
          }),
        }),
      ],
    }),
    group: 'web',
  },
  rolling: {
    scene: scene({
      details: [
        ...calm,
        group('web', ['outdated', 'outdated', 'outdated', 'leaving', 'healthy', 'healthy', 'booting'], 4, {
          declared: 5,
          state: progressing('updating'),
          rollout: rolloutOf({ total: 5 }),
        }),
      ],
    }),
    group: 'web',
  },
  failed: {
    scene: scene({
      details: [
        ...calm,
        group('web', ['unhealthy', 'healthy', ...many(5, 'outdated'), 'leaving'], 4, {
          state: FAILED.state,
          reasons: ['1 unhealthy: not in the swarm for 48 s'],
          divergentSince: NOW - 130_000,
          rollout: rolloutOf({
            status: 'paused',
            ...problemOf(FAILED),
            replaced: 1,
            failures: 2,
            reason: '2 failed, more than 1 (the last instance was i-0a219072000)',
            resumable: true,
            stoppable: false,
          }),
        }),
      ],
    }),
    group: 'web',
  },
  breaker: {
    scene: scene({
      details: [
        ...calm,
        group('web', [...many(3, 'healthy'), ...many(4, 'unhealthy'), 'unknown'], 4, {
          ...blocked('web', 'breaker open', '4 of 8 failed within 10 m, more than 2'),
          reasons: ['4 unhealthy past their grace of 30 s', '1 unknown: EC2 does not show it'],
          divergentSince: NOW - 310_000,
          breaker: {
            open: true,
            since: NOW - 280_000,
            reason:
              '4 of 8 failed within 10 m, more than 2: repair would replace half of the group for a cause that it cannot heal',
            limit: 2,
          },
        }),
      ],
    }),
    group: 'web',
  },
  scaling: {
    scene: scene({
      details: [
        ...calm,
        group('jobs', many(9, 'healthy'), 4, {
          scaling: {
            min: 2,
            max: 40,
            because: '850 messages in jobs, 100 an instance',
            smallerAt: SMALLER_AT,
            short: {
              allowedPercent: 1,
              minutes: 4_320,
              minutesShort: 38,
              bootMs: 95_000,
              forecast: { at: NOW - 240_000, instances: 7.2, reserve: 1.8, isCautious: false },
            },
          },
          sizes: {
            from: NOW - DAY,
            until: NOW,
            sizes: [2, 8, 14, 9].map((size, index) => ({ at: NOW - DAY + index * (DAY / 4), size })),
            running: [2, 8, 14, 9].map((count, index) => ({
              at: NOW - DAY + index * (DAY / 4 + 1_200_000),
              count,
            })),
            limits: [
              { at: NOW - DAY, min: 2, max: 12 },
              { at: NOW - DAY / 2, min: 6, max: 40 },
            ],
            needs: {
              everyMs: DAY / 96,
              instances: Array.from({ length: 96 }, (_, index) =>
                index % 40 === 20 ? null : Math.round(6 - 5 * Math.cos(index / 12)),
              ),
            },
          },
        }),
      ],
    }),
    group: 'jobs',
  },
  waiting: { scene: scene({ details: [withRetained()] }), group: 'jobs' },
  leader: { scene: scene({ details: calm }), group: 'managers' },
  many: {
    scene: scene({
      details: [
        ...calm,
        group(
          'fleet',
          [
            ...many(170, 'healthy'),
            ...many(9, 'booting'),
            ...many(6, 'leaving'),
            ...many(3, 'unhealthy'),
            'unknown',
            ...many(104, 'outdated'),
            ...many(7, 'missing'),
          ],
          4,
          {
            state: progressing('updating'),
            rollout: rolloutOf({
              replaced: 170,
              total: 300,
              batch: 9,
              waitsFor: 'waiting for 9 new instances to become healthy',
              until: NOW + 95_000,
            }),
          },
        ),
      ],
    }),
    group: 'fleet',
  },
  thousand: {
    scene: scene({ details: [...calm, group('thousand', many(1_000, 'healthy'), 4)] }),
    group: 'thousand',
  },
  aws: {
    scene: scene({ details: calm, where: 'aws', readOnly: 'this console was started with --read-only' }),
    group: 'workers',
  },
  stacks: {
    scene: scene({
      details: ['prod-eu', 'prod-us'].flatMap((stack, index) => [
        group(`${stack}/managers`, many(3, 'healthy'), index),
        group(`${stack}/recommendations-frontend`, [...many(7, 'healthy'), 'booting'], index + 2),
      ]),
      where: 'aws',
      stacks: ['prod-eu', 'prod-us'],
    }),
    group: 'prod-us/recommendations-frontend',
  },
  unknown: { scene: scene({ details: calm }), group: 'gone-group' },
};
