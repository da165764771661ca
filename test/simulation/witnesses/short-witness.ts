import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { MetricPoints } from '../../../lib/core/scaling/read-points.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { MetricReader } from '../../../lib/ports/metric-reader.js';
import type { MemoryTable } from '../../support/memory-store.js';
import { limitsAbout, propertiesOf, within } from './budget.js';
import type { Checks } from './checks.js';

interface Parts extends Checks {
  readonly stack: string;
  readonly now: () => number;
}

/** The five points up to the newest one; none if that is more than three minutes late. */
const recentOf = (points: MetricPoints): MetricPoints => {
  const newest = points.findLastIndex((value) => value !== undefined);
  return newest < 0 || newest < points.length - 4 ? [] : points.slice(Math.max(0, newest - 4), newest + 1);
};

/** Checks the sizes of groups with `Scaling.Short` against the points that the deciding function has read. */
export const witnessForecasts = ({ stack, now, check }: Parts) => {
  const invocation = () => currentInvocation()?.requestId ?? '';
  const readings = new Map<string, MetricPoints>();

  const checkSize = (
    table: MemoryTable,
    before: GroupRecord,
    after: GroupRecord,
    isStatus: boolean,
  ): void => {
    const properties = propertiesOf(table, before);
    const { Scaling, Allocation, Updating } = Object(properties);
    const limits = limitsAbout(properties, now());
    const [was, is] = [before.scaled?.size ?? Allocation?.Size, after.scaled?.size];
    if (Scaling?.Short === undefined || limits === undefined || is === undefined) return;
    const recent = readings.get(invocation()) ?? [];
    const known = recent.filter((value) => value !== undefined);
    const needed =
      known.length < 2 ? 0 : Math.ceil(Math.min(...known.slice(-2)) / Scaling.Track[0].PerInstance);
    const what = () =>
      `${stack} "${before.id}": from ${was} to ${is}, ${after.scaled?.because}; read ${recent.join()}`;
    const coversLoad = limits.some((limit) => is >= within(needed, limit));
    if (isStatus && after.status.load?.short !== undefined && after.status.revision === after.revision)
      check('growth', coversLoad, what);
    if (is === was) return;
    check(
      'limits',
      limits.some(({ min, max }) => min <= is && is <= max),
      what,
    );
    const { held } = before;
    const isHeld =
      held !== undefined &&
      now() < held.until + 5_000 &&
      limits.some((limit) => is === within(held.size, limit));
    if (isHeld || limits.some((limit) => is === within(was, limit))) return;
    if (is > was) {
      check('growth', known.length >= 2, what);
      return;
    }
    check('unread', known.length === 5, what);
    check('reset', coversLoad && Scaling.ScaleIn?.Enabled !== false, what);
    const waited = (after.scaled?.since ?? 0) - (before.scaled?.since ?? Number.POSITIVE_INFINITY);
    const isPaced = Updating?.MaxUnavailable !== undefined || was - is <= Math.max(1, Math.floor(was / 4));
    check('step', waited >= 60_000 && isPaced, what);
  };

  return {
    watchMetrics: (reader: MetricReader): MetricReader => ({
      points: async (queries, count, at) => {
        const asked = invocation();
        readings.set(asked, []);
        const found = await reader.points(queries, count, at);
        readings.set(asked, recentOf(found[0] ?? []));
        return found;
      },
    }),
    watchStore: (store: GroupStore, table: MemoryTable): GroupStore => ({
      ...store,
      update: async (id, change, guard) => {
        const before = table.groups.get(id);
        const after = await store.update(id, change, guard);
        if (before !== undefined && (change.scaled !== undefined || change.status !== undefined))
          checkSize(table, before, after, change.status !== undefined);
        return after;
      },
    }),
  };
};
