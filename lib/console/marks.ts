import type { AuthorInfo, HistoryMark, RevisionView, TimelineEvent } from './protocol.js';

/** The most history marks (commits, rollouts and failures) that the list of all groups shows for one group. */
export const MAX_LIST_MARKS = 12;
const MAX_FAILURE_MARKS = 30;

const FAILURES: ReadonlySet<string> = new Set([
  'instance.unhealthy',
  'instance.gone',
  'launch.failed',
  'breaker.tripped',
  'cluster.quorum-lost',
  'group.refused',
]);

/** A group's commits, rollouts and failures for the history chart, oldest first. */
export const historyMarksOf = (
  revisions: readonly RevisionView[],
  events: readonly TimelineEvent[],
): readonly HistoryMark[] =>
  [
    ...revisions.flatMap(commitAndRollout),
    ...failuresAmong(events).slice(-MAX_FAILURE_MARKS).map(failureMark),
  ].sort((a, b) => a.time - b.time);

const commitAndRollout = ({
  revision,
  at,
  origin,
  by,
  rollout,
  failure,
}: RevisionView): readonly HistoryMark[] => [
  { kind: 'commit', time: at, text: `revision ${revision}, ${committedBy(by, origin)}` },
  ...(rollout === undefined
    ? []
    : [
        {
          kind: 'rollout' as const,
          time: rollout.startedAt,
          ...(rollout.endedAt === undefined ? {} : { until: rollout.endedAt }),
          status: failure === undefined ? rollout.status : 'failed',
          text: `rollout to revision ${revision}, ${rollout.replaced} of ${rollout.total} replaced`,
        },
      ]),
];

/**
 * Says who committed a revision. The name comes last, because the caller chose it, and a name such as "x (verified)" must not
 * mislead.
 */
const committedBy = (by: AuthorInfo | undefined, origin: string): string => {
  if (by === undefined || by.kind === 'upload') return `committed by ${origin}`;
  return `committed by ${by.kind === 'proved' ? 'the verified caller' : 'an unverified caller named'} ${by.name}`;
};

/** Returns the events that are failures. An instance that becomes unhealthy while it is drained does not count. */
const failuresAmong = (events: readonly TimelineEvent[]): readonly TimelineEvent[] => {
  const drained = new Set<string>();
  return events.filter(({ event, instance = '' }) => {
    if (event === 'instance.draining') drained.add(instance);
    return FAILURES.has(event) && !drained.has(instance);
  });
};

const failureMark = ({ time, event, instance, reason }: TimelineEvent): HistoryMark => ({
  kind: 'failure',
  time,
  text: [event, instance, reason].filter(Boolean).join(' '),
});
