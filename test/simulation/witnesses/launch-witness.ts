import type { Json } from '../../../lib/core/base/json.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { dataFolderOf } from '../../../lib/local/models/disks.js';
import type { PlaneName } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import { allowanceInForce, allowanceOf, hasShards, highestCeiling, mostUnavailable } from './budget.js';
import type { Checks } from './checks.js';
import { returnsWithData } from './kept-witness.js';
import { SKEW_MS } from './trouble.js';
import { isUnordered, type Truth } from './truth.js';
import { witnessSurplus } from './young-witness.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
  readonly note: (line: string) => void;
}

/** An earlier maximum size still applies to the launches that were ordered under it. */
const ORDERED_MS = 900_000;
/** This is less than the shortest grace of any story. */
const YOUNG_MS = 20_000;

/** Checks every instance at the moment at which EC2 launches it. */
export const witnessLaunches = ({ cloud, planes, truth, check, skip, note }: Parts): void => {
  /** A freeze keeps an order open for longer. */
  const earliestOrder = (orderedAt = Number.POSITIVE_INFINITY): number =>
    Math.min(cloud.clock.now() - ORDERED_MS, orderedAt - SKEW_MS);
  /** The declarations since the oldest order that may still be open. */
  const declaredOf = (plane: Plane, group: string, orderedAt?: number): readonly Json[] => {
    const from = earliestOrder(orderedAt);
    const history = plane.table.groups.get(group)?.history ?? [];
    const inForce = history.filter((_, index) => (history[index - 1]?.at ?? Number.POSITIVE_INFINITY) > from);
    return inForce.flatMap(
      ({ specHash }) => plane.table.specs.get(`spec ${specHash} of group "${group}"`)?.value.properties ?? [],
    );
  };
  /** Instances that were recently terminated before they could fail, and without a notice from EC2. */
  const wastedLaunches = ({ stack }: Plane, group: string): number =>
    truth
      .shown(stack, group, ORDERED_MS)
      // Declarations are remembered for twice as long, which includes those that these instances were ordered under.
      .filter(({ launchedAt }) => launchedAt > cloud.clock.now() - ORDERED_MS / 2)
      .filter(({ id, endedBy }) => endedBy === 'api' && !truth.leaving.has(id))
      .filter(({ launchedAt, endedAt = launchedAt }) => endedAt - launchedAt < YOUNG_MS).length;
  const checkSurplus = witnessSurplus(truth, { check, skip });
  cloud.ec2.books.onChange((entry, before) => {
    if (before === undefined || before.state !== entry.state)
      note(
        `EC2 ${entry.id} ${entry.tagsAtLaunch['infrakit.group'] ?? '-'} ${entry.state} ${entry.endedBy ?? ''}`,
      );
    if (isUnordered(entry)) return;
    const {
      'holdfast.stack': stack,
      'infrakit.group': group = '',
      'infrakit.logical_id': slot,
    } = entry.tagsAtLaunch;
    const plane = Object.values(planes).find((it) => it.stack === stack);
    if (plane === undefined) return;
    if (before?.endedAt === undefined && entry.endedAt !== undefined)
      for (const properties of declaredOf(plane, group).slice(0, 1))
        checkSurplus(entry, plane.stack, group, properties);
    if (before !== undefined) return;
    const name = `${stack} "${group}"`;
    const order = plane.table.groups
      .get(group)
      ?.orders.find((it) => it.kind === 'launch' && it.id === entry.token);
    const asked = order?.kind === 'launch' ? order.count : undefined;
    const came = truth.launchedBy(entry.token ?? '');
    if (asked === undefined) skip('token');
    else check('token', came <= asked, () => `${name}: ${came} of ${asked} ordered`);
    if (slot !== undefined) {
      // Outside a cluster, a pet whose volumes are in another zone shares nothing with its ending instance.
      const hasOwnVolumes =
        truth.disksOf(entry.id).length > 0 &&
        dataFolderOf(cloud.ec2.instance(entry.id)?.userData) === undefined;
      const other = cloud.ec2.books
        .all()
        .find(
          (it) =>
            it.id !== entry.id &&
            it.state !== 'terminated' &&
            !it.foreign &&
            !(it.state === 'shutting-down' && it.zone !== entry.zone && hasOwnVolumes) &&
            !truth.isLeft(it.id, plane.stack, group) &&
            it.tagsAtLaunch['holdfast.stack'] === stack &&
            it.tagsAtLaunch['infrakit.group'] === group &&
            it.tagsAtLaunch['infrakit.logical_id'] === slot,
        );
      check('slot', other === undefined, () => `${name}: ${entry.id} takes ${slot}, which ${other?.id} has`);
    }
    const declared = declaredOf(plane, group, order?.at);
    const size =
      declared[0] &&
      allowanceInForce(declared[0], plane.table.groups.get(group) ?? {}, cloud.clock.now()).size;
    if (truth.members(plane.stack, group).length > Number(size)) truth.launchedBeyondSize.add(entry.id);
    const places = slot === undefined ? undefined : declared.flatMap((it) => allowanceOf(it).places ?? []);
    const returns = returnsWithData(plane.table.groups.get(group), slot) || hasShards(declared[0]);
    const isStillDeclared = (place: string) => allowanceOf(declared[0] ?? null).places?.includes(place);
    const there = truth
      .takingRoom(stack ?? '', group, places)
      .filter(({ tags }) => !returns || isStillDeclared(tags['infrakit.logical_id'] ?? ''))
      .filter(
        ({ id }) =>
          slot !== undefined ||
          !(
            (truth.exceptions.stoodBy.get(id) ?? 0) >= earliestOrder(order?.at) ||
            truth.isBackWithin(id, ORDERED_MS)
          ),
      );
    // Cattle that EC2 refuses to terminate get a limited number of stand-ins.
    const refused = there.filter(({ id }) => slot === undefined && truth.exceptions.refused.has(id));
    // A launch for a place leaves out either the failed members or the stand-ins, which have passed this check themselves.
    const placed = truth
      .takingRoom(plane.stack, group, places)
      .filter(({ id }) => !truth.exceptions.isStandIn(id, group));
    const ceiling = Math.max(0, ...declared.map(highestCeiling));
    const undrained = (all: typeof there) =>
      all.length - Math.min(ceiling, all.filter(({ id }) => truth.exceptions.drained.has(id)).length);
    const isForPlace = order?.kind === 'launch' && !order.standIn;
    const counted = Math.min(undrained(there), undrained(isForPlace ? placed : there));
    const live = counted - Math.min(refused.length, Math.max(1, ...declared.map(mostUnavailable)));
    check(
      'ceiling',
      live <= ceiling,
      () => `${name}: ${live} live at the launch of ${entry.id}, at most ${ceiling}`,
    );
    const wasted = wastedLaunches(plane, group);
    // Each commit may come right after the launches of the one before.
    const room = ceiling + Math.max(0, ...declared.map((it) => Object(it).Warm?.Size ?? 0));
    check(
      'churn',
      wasted <= (declared.length + 1) * room,
      () => `${name}: ${wasted} were terminated right after their launch`,
    );
  });
};
