/** The rules `converged` and `zones`: what stand-ins leave behind in the series `healing`, where AWS works and no user holds a group. */

import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { Plane } from '../runner/plane.js';
import { propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import { NOTICED_MS } from './described.js';
import type { Truth } from './truth.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly truth: Truth;
  readonly plane: Plane;
  readonly bootMs: number;
}

/** @returns the function to call at least twice a minute. */
export const witnessHealed = (parts: Parts): (() => void) => {
  const judges = new Map<string, (group: GroupRecord) => void>();
  return () => {
    for (const group of parts.plane.table.groups.values()) {
      const judge = judges.get(group.id) ?? groupJudge(parts);
      judges.set(group.id, judge);
      if (group.watch === 'watched') judge(group);
    }
  };
};

const groupJudge = ({ cloud, truth, plane, bootMs, check, skip }: Parts) => {
  let last = { state: '', since: 0, size: 0 };
  /** The instances since the zones were last even, and those of them that have failed. */
  const seen = new Map<string, TrueInstanceState>();
  const failed = new Map<string, string | undefined>();
  const served = new Set<string>();
  /** Set by a rollout, a smaller size, a failed launch, or two failures in one zone, which launches then avoid. It ends when the zones are even. */
  let mayBeUneven = false;

  const noteFailures = (members: readonly TrueInstanceState[]): void => {
    for (const it of members) seen.set(it.id, it);
    for (const [id, { subnet }] of seen) {
      const { state, checks } = cloud.ec2.instance(id) ?? {};
      const isDown = checks?.instance === 'impaired' || state === 'stopped';
      const { endedBy, launchedAt = 0 } = cloud.ec2.books.get(id) ?? {};
      if (truth.isAvailable(id)) served.add(id);
      else if (endedBy === 'api') continue;
      else if (served.has(id)) failed.set(id, subnet);
      else if (isDown || endedBy || cloud.clock.now() > launchedAt + bootMs + 120_000) mayBeUneven = true;
    }
    if (new Set(failed.values()).size < failed.size) mayBeUneven = true;
  };

  return (group: GroupRecord): void => {
    const now = cloud.clock.now();
    const {
      Allocation: { Size: size },
      Instance,
    } = Object(propertiesOf(plane.table, group));
    const members = truth.members(plane.stack, group.id);
    noteFailures(members);
    const rolls =
      ['paused', 'stopped', 'failed'].includes(group.rollout?.status ?? '') ||
      isRolloutRunning(group.rollout) ||
      members.some(({ tags }) => tags['infrakit.config.hash'] !== group.configHash);
    if (rolls || size < last.size) mayBeUneven = true;
    const isHealed =
      !rolls &&
      group.orders.length === 0 &&
      members.length >= size &&
      members.every(({ id }) => truth.isAvailable(id));
    const state = `${isHealed} ${group.revision} ${members.map(({ id }) => id)}`;
    if (state !== last.state) last = { state, since: now, size };
    if (!isHealed || now < last.since + NOTICED_MS) return;
    const what = `${plane.stack} "${group.id}": ${members.length} of ${size} are in service`;
    check(
      'converged',
      group.status.converged && group.steady?.specHash === group.specHash,
      () => `${what}; converged: ${group.status.converged}, steady revision: ${group.steady?.number}`,
    );
    const subnets: readonly string[] | undefined = Instance.Properties.Subnets;
    if (subnets === undefined || members.length > size) return;
    const counts = subnets.map((it) => members.filter(({ subnet }) => subnet === it).length);
    const isEven = Math.max(...counts) - Math.min(...counts) <= 1;
    if (mayBeUneven) skip('zones');
    else check('zones', isEven, () => `${what}, by zone ${counts.join('/')}`);
    if (!isEven) return;
    mayBeUneven = false;
    seen.clear();
    failed.clear();
  };
};
