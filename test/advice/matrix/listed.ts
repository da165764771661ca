import type { Law, Played } from './play-cell.js';

interface Listed {
  readonly cells: RegExp;
  readonly law: Law;
  readonly reason: string;
  /** A cell that does worse than this is another failure. */
  holds?(played: Played): boolean;
}

/** The cells that are known to break a law. They are counted as failed, but do not fail a run. */
const LISTED: readonly Listed[] = [
  {
    cells: /^pet\//,
    law: 'alarm',
    reason:
      'a pet has no alarm of its own: GroupsDivergent waits for Repair.UnhealthyTimeout, and then for 15 minutes',
    holds: ({ alarmAt, backAt = Number.POSITIVE_INFINITY }) => (alarmAt ?? backAt) <= 32,
  },
  {
    cells: /^etcd1\/stopped\/freeze$/,
    law: 'alarm',
    reason: 'a stop during a freeze counts as intended',
  },
  {
    cells: /^(etcd3|etcd5|zookeeper|galera|stack)\/release\/breakerOpen$/,
    law: 'order',
    reason:
      'launches that die also fail the rollback, whose own entry offers a resume below the recovery; the first step, to wait, ends the outage',
    holds: ({ backAt, actions }) =>
      backAt !== undefined &&
      actions.every((it) => !it.includes('below a loss') || /group resume \w+ \(/.test(it)),
  },
];

/** @returns why the cell breaks this law; `undefined` if that is not known. */
export const listedReason = (cell: string, law: Law, played: Played): string | undefined =>
  LISTED.find((it) => it.cells.test(cell) && it.law === law && (it.holds?.(played) ?? true))?.reason;
