import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { RuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { PlaneName, Story } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import { propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import { checkDescription } from './describe-witness.js';
import { DESCRIBE_MS, type Described, NOTICED_MS } from './described.js';
import { checkHealing } from './heal-witness.js';
import { checkLaunchesPastBreaker } from './idle-witness.js';
import { checkLoad } from './load-witness.js';
import { checkBlame, checkUntried, noteLastGood } from './revision-witness.js';
import { checkSmallerSize } from './surplus-witness.js';
import type { Trouble } from './trouble.js';
import type { Truth } from './truth.js';
import { checkLosses } from './young-witness.js';
import { checkStandIns } from './zone-witness.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly story: Story;
  readonly faults: RuleBasedFaultInjector;
  readonly truth: Truth;
  readonly trouble: Trouble;
}

/** Judges what users get and are told, as opposed to what must never happen. The result is to be called every `DESCRIBE_MS`. */
export const witnessOutcomes = ({ planes, story, faults, ...parts }: Parts): (() => Promise<void>) => {
  const { cloud, truth, trouble } = parts;
  const failsZone = story.steps.some((step) => step.do === 'fail-zone');
  const streaks = new Map<string, { readonly since: number; readonly until: number }>();
  const describe = async (plane: Plane, group: GroupRecord): Promise<Described> => {
    const now = cloud.clock.now();
    const name = `${plane.stack} "${group.id}"`;
    const lasted = (condition: string, holds: boolean): number => {
      if (!holds) return -1;
      const key = `${name} ${condition}`;
      const before = streaks.get(key);
      const since = before !== undefined && now - before.until <= DESCRIBE_MS ? before.since : now;
      streaks.set(key, { since, until: now });
      return now - since;
    };
    return {
      ...parts,
      name,
      plane,
      group,
      properties: propertiesOf(plane.table, group),
      view: await plane.describe(group.id),
      members: truth.members(plane.stack, group.id),
      now,
      isCalm: lasted('watched', group.adopting.length === 0) >= NOTICED_MS && trouble.isCalm,
      isQuiet: now - truth.groupChangedAt(plane.stack, group.id) >= NOTICED_MS,
      lasted,
    };
  };
  return async () => {
    for (const plane of Object.values(planes))
      for (const group of [...plane.table.groups.values()]) {
        if (plane.release < plane.newestRelease) trouble.note();
        if (group.watch !== 'watched') continue;
        const described = await describe(plane, group);
        checkDescription(described);
        checkUntried(described);
        checkBlame(described);
        checkLoad(described);
        checkSmallerSize(described);
        checkLosses(described);
        checkLaunchesPastBreaker(described, faults.list().length > 0);
        if (failsZone) checkStandIns(described, faults.list().length > 0);
        if (story.changesAccount)
          checkHealing(
            described,
            story,
            faults.list().map(({ rule }) => rule),
          );
        noteLastGood(described);
      }
  };
};
