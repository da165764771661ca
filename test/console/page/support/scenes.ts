import { instanceStatusesByZone } from '../../../../lib/console/cells.js';
import { tallyCellStatuses } from '../../../../lib/console/page/format/bucket.js';
import { sortGroupsByAttention } from '../../../../lib/console/page/format/group-status.js';
import type {
  AttentionItem,
  AuthorInfo,
  GroupDetail,
  GroupStateSummary,
  GroupSummary,
  HistoryMark,
  InstanceCell,
  InstanceCellStatus,
  ProblemCard,
  RolloutView,
  SpecChanges,
  StreamMessage,
  TimelineEvent,
} from '../../../../lib/console/protocol.js';
import { type ProblemName, problemRank, problemRulesOf } from '../../../../lib/core/problem/problem.js';
import { adviceForProblem } from '../../../../lib/core/state/advice/steps-for.js';

/** All that a server would tell a page that opens a stream. */
export interface Scene {
  readonly messages: (group: string | undefined) => readonly StreamMessage[];
}

/** The clock of every scene, so that pictures are the same each day. */
export const NOW = Date.UTC(2026, 2, 1, 14, 3, 20);
const ZONES = ['local-1a', 'local-1b', 'local-1c'] as const;
const SECOND = 1_000;

const REASONS: Readonly<Partial<Record<InstanceCellStatus, string>>> = {
  healthy: 'running, joined the swarm as a worker',
  outdated: 'running, joined the swarm as a worker',
  booting: 'pending for 12 s; status checks are initializing',
  unhealthy: 'not in the swarm for 48 s: its engine does not answer',
  unknown: 'the health check timed out',
  leaving: 'being destroyed: outdated, healthy; 4 healthy, minimum available 3',
  missing: 'desired, but there is no instance',
};

/** One cell a bucket, over the three zones in turn. */
export const cellsOf = (buckets: readonly InstanceCellStatus[], seed = 1): readonly InstanceCell[] =>
  buckets
    .map((bucket, index): InstanceCell => {
      const zone = ZONES[index % ZONES.length] ?? ZONES[0];
      const reason = REASONS[bucket] ?? bucket;
      if (bucket === 'missing') return { bucket, reason, zone };
      if (['later', 'launching', 'blocked'].includes(bucket)) return { bucket, reason };
      return {
        bucket,
        reason,
        instance: `i-${(0x0a1b2c3d + index * 7919 + seed * 104729).toString(16).padStart(8, '0')}${String(index).padStart(3, '0')}`,
        zone,
        type: 't3.small',
        ...(seed === 4 && index % 4 === 1 ? { spot: true } : {}),
        privateIp: `192.168.${seed}.${10 + index}`,
        state: bucket === 'booting' ? 'pending' : bucket === 'terminating' ? 'shutting-down' : 'running',
        health: bucket === 'unhealthy' ? 'unhealthy' : bucket === 'healthy' ? 'healthy' : 'unknown',
        upToDate: bucket !== 'outdated' && bucket !== 'leaving',
        configHash: bucket === 'outdated' || bucket === 'leaving' ? '4f1c09aa51d2' : '9be02d11c7f0',
        launchedAt: NOW - 3_600 * SECOND + index * SECOND,
        role: 'worker',
      };
    })
    .sort((a, b) => ((a.zone ?? '') < (b.zone ?? '') ? -1 : 1));

export const progressing = (name: string, cause?: string): GroupStateSummary => ({
  name,
  condition: 'progressing',
  ...(cause === undefined ? {} : { cause }),
});

/** The state and the problem of a blocked group, with the model's own next steps. */
export const blocked = (group: string, name: ProblemName, cause: string, more = {}) => {
  const state: GroupStateSummary = { name, condition: 'blocked', cause, rank: problemRank(name) };
  const problem: ProblemCard = {
    level: 'blocked',
    name,
    cause,
    next: adviceForProblem(
      { name, why: cause, cause: problemRulesOf(name).cause ?? { kind: 'unknown' }, ...more },
      { group, now: 0 },
    ).flatMap(({ command, does }) => (command ? { command, does } : [])),
  };
  return { state, problems: [problem] };
};

export const summaryOf = (
  id: string,
  cells: readonly InstanceCell[],
  changes: Partial<GroupSummary> = {},
): GroupSummary => {
  const buckets = cells.map(({ bucket }) => bucket);
  const counts = tallyCellStatuses(buckets);
  const healthy = (counts.healthy ?? 0) + (counts.outdated ?? 0) + (counts.surplus ?? 0);
  return {
    id,
    state:
      counts.healthy === cells.length ? { name: 'converged', condition: 'ok' } : progressing('launching'),
    declared: cells.length,
    instances: cells.length - (counts.missing ?? 0),
    healthy,
    upToDate: counts.healthy ?? 0,
    frozen: false,
    picture: instanceStatusesByZone(cells, cells.length),
    marks: MARKS,
    ...changes,
  };
};

/** Who asked: AWS has proved one; the other only says so, and more. */
const ALICE: AuthorInfo = {
  kind: 'proved',
  name: 'assumed-role/Admin/alice',
  arn: 'arn:aws:sts::123456789012:assumed-role/Admin/alice',
};
const MALLORY: AuthorInfo = { kind: 'stated', name: '<b>arn:aws:iam::123456789012:root</b> proved' };

const NEW_IMAGE: SpecChanges = {
  listed: [{ path: 'Instance.Properties.RunInstancesInput.ImageId', before: 'ami-0abc', after: 'ami-0def' }],
  more: 0,
};

export const detailOf = (
  summary: GroupSummary,
  cells: readonly InstanceCell[],
  changes: Partial<GroupDetail> = {},
): GroupDetail => ({
  ...summary,
  revision: 3,
  configHash: '9be02d11c7f04e55',
  flavor: 'swarm/worker',
  counts: tallyCellStatuses(cells.map(({ bucket }) => bucket)),
  cells,
  reasons: [],
  breaker: { open: false, limit: 2 },
  budget: {
    maxUnavailable: 1,
    floor: summary.declared - 1,
    ceiling: summary.declared + 1,
  },
  problems: [],
  revisions: [
    {
      revision: 3,
      configHash: '9be02d11c7f04e55',
      at: NOW - 240 * SECOND,
      origin: 's3:groups/web.json',
      message: 'Patch <b>OpenSSL</b>\nand restart',
      by: { kind: 'upload', name: 'groups/web.json' },
      current: true,
      untried: true,
      steady: false,
      changes: NEW_IMAGE,
    },
    {
      revision: 2,
      configHash: '4f1c09aa51d2ee01',
      at: NOW - 90_000 * SECOND,
      origin: 'api',
      by: ALICE,
      current: false,
      steady: true,
      changes: { listed: [{ path: 'Flavor.Properties.Tags.team', after: '<i>shop</i>' }], more: 2 },
      rollout: {
        status: 'succeeded',
        reason: 'all 4 instances are up to date and healthy',
        from: 1,
        replaced: 4,
        total: 4,
        startedAt: NOW - 90_000 * SECOND,
        endedAt: NOW - 89_600 * SECOND,
      },
    },
    {
      revision: 1,
      configHash: '11aa22bb33cc44dd',
      at: NOW - 900_000 * SECOND,
      origin: 'api',
      by: MALLORY,
      current: false,
      untried: true,
      failure: 'i-0a219072000: never healthy (is not in the swarm)',
      steady: false,
    },
  ],
  ...changes,
});

export const rolloutOf = (changes: Partial<RolloutView>): RolloutView => ({
  status: 'running',
  from: 2,
  to: 3,
  replaced: 2,
  total: 8,
  batch: 1,
  failures: 0,
  reason: '',
  startedAt: NOW - 200 * SECOND,
  isRollback: false,
  steps: [
    { kind: 'canary', upTo: 1, state: 'done' },
    { kind: 'replace', upTo: changes.total ?? 8, state: 'current' },
  ],
  changes: NEW_IMAGE,
  canRollBack: true,
  approvable: false,
  resumable: false,
  stoppable: true,
  ...changes,
});

const eventsOf = (cells: readonly InstanceCell[]): readonly TimelineEvent[] => {
  const [first, second] = cells.flatMap(({ instance }) => (instance === undefined ? [] : [instance]));
  const told: readonly (readonly [string, string, string?, AuthorInfo?])[] = [
    [
      'group.committed',
      'revision 3 by s3:groups/web.json: Performing a rolling update on 8 instances',
      undefined,
      { kind: 'upload', name: 'groups/web.json' },
    ],
    ['group.frozen', 'board meeting', undefined, MALLORY],
    ['group.thawed', 'thawed by a user', undefined, ALICE],
    ['rollout.started', 'from revision 2 to revision 3: Instance.RunInstancesInput.ImageId changed'],
    ['launch.ordered', 'canary: 1 stand-in in local-1a (1 of at most 9 beyond)'],
    ['instance.launched', 'for the rollout to revision 3 in local-1a', first],
    ['instance.healthy', 'joined the swarm as a worker after 21 s', first],
    ['instance.draining', 'outdated, healthy; 8 healthy, minimum available 7', second],
    ['instance.destroyed', 'drained in 4 s; replaced by the canary', second],
    ['instance.unhealthy', 'not in the swarm: its engine does not answer', first],
    ['instance.gone', 'terminated, not by us; counted as a failure', second],
    ['group.diverged', '1 unhealthy past its grace of 30 s'],
    ['rollout.progressed', '2 of 8 done'],
    ['group.converged', 'exactly what was declared runs, is up to date and healthy'],
  ];
  return told.map(([event, reason, instance, by], index) => ({
    key: String(index).padStart(4, '0'),
    time: NOW - (told.length - index) * 17 * SECOND,
    event,
    reason,
    ...(instance === undefined ? {} : { instance }),
    ...(by === undefined ? {} : { by }),
  }));
};

/** What happened within the last hour. */
const MARKS: readonly HistoryMark[] = [
  { kind: 'commit', time: NOW - 3_000 * SECOND, text: 'revision 2, committed by api' },
  {
    kind: 'rollout',
    time: NOW - 2_990 * SECOND,
    until: NOW - 2_400 * SECOND,
    status: 'succeeded',
    text: 'rollout to revision 2, 8 of 8 replaced',
  },
  { kind: 'failure', time: NOW - 1_000 * SECOND, text: 'instance.gone i-0a1b2c3d: terminated, not by us' },
  { kind: 'commit', time: NOW - 240 * SECOND, text: 'revision 3, committed by s3:groups/web.json' },
  {
    kind: 'rollout',
    time: NOW - 230 * SECOND,
    status: 'running',
    text: 'rollout to revision 3, 2 of 8 replaced',
  },
];

interface Telling {
  readonly details: readonly GroupDetail[];
  readonly where?: 'local' | 'aws';
  readonly readOnly?: string;
  readonly speed?: number;
  readonly stacks?: readonly string[];
  readonly notices?: readonly AttentionItem[];
}

/** A scene of these groups. */
export const scene = ({
  details: told,
  where = 'local',
  readOnly,
  speed = 1,
  stacks,
  notices = [],
}: Telling): Scene => ({
  messages: (asked) => {
    const details = where === 'local' ? told : inRegion(told);
    const group = details.find(({ id }) => id === asked);
    return [
      {
        kind: 'hello',
        token: 'token-of-the-fixture',
        version: '0.1.0',
        where,
        ...(stacks === undefined ? {} : { stacks }),
        stack: where === 'local' ? 'local' : (stacks ?? ['prod']).join(', '),
        target:
          where === 'local'
            ? 'local cloud at http://127.0.0.1:4580'
            : (stacks ?? ['prod']).map((stack) => `stack ${stack} on AWS in eu-west-1`).join(', '),
        ...(readOnly === undefined ? {} : { readOnly }),
      },
      { kind: 'clock', clock: { now: NOW, speed } },
      {
        kind: 'attention',
        items: [...notices, ...sortGroupsByAttention(details).flatMap(({ id }) => itemsOf(details, id))],
      },
      { kind: 'groups', changed: details.map(summaryOfDetail), gone: [], all: true },
      ...(where === 'local' ? [FAULTS] : []),
      ...(group === undefined
        ? []
        : [
            { kind: 'group', group } as const,
            { kind: 'events', group: group.id, events: eventsOf(group.cells), reset: true } as const,
          ]),
      ...(asked !== undefined && group === undefined
        ? [
            {
              kind: 'no-group',
              id: asked,
              message: `no group "${asked}"; it may have been destroyed`,
            } as const,
          ]
        : []),
    ];
  },
});

const itemsOf = (details: readonly GroupDetail[], group: string): readonly AttentionItem[] => {
  const { problems = [], rollout } = details.find(({ id }) => id === group) ?? {};
  return [...problems, ...(rollout?.problem ? [rollout.problem] : [])].map((problem) => ({
    ...problem,
    group,
  }));
};

const inRegion = (details: readonly GroupDetail[]): readonly GroupDetail[] =>
  JSON.parse(JSON.stringify(details).replaceAll('"local-1', '"eu-west-1'));

const FAULTS: StreamMessage = {
  kind: 'faults',
  faults: {
    zones: ZONES,
    active: [
      { id: 1, text: 'no room in local-1b' },
      { id: 2, text: 'EC2 refuses every call', until: NOW + 42 * SECOND },
    ],
    cutOff: ['i-0a1b4b5c001'],
  },
};

/** What the list has of a group; `revision` and the rest would be more than the protocol says. */
const summaryOfDetail = (detail: GroupDetail): GroupSummary => {
  const { id, state, declared, instances, healthy, upToDate, frozen, picture = [], marks = [] } = detail;
  const { waits, failedMessage } = detail;
  return { id, state, declared, instances, healthy, upToDate, frozen, picture, marks, waits, failedMessage };
};
