import { parseDuration } from '../../../lib/core/base/duration.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { AuthorisedCall } from '../../../lib/local/authorise.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import type { PlaneName } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import type { SimulatedWorld } from '../runner/world.js';
import { propertiesOf } from './budget.js';
import type { Checks } from './checks.js';
import { NOTICED_MS } from './described.js';
import type { Trouble } from './trouble.js';
import type { Truth } from './truth.js';

interface Parts extends Checks {
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
  readonly trouble: Trouble;
  readonly models: SimulatedMachines | undefined;
  readonly now: () => number;
}

/** A member in service gets its `StopCommand` before its termination, except in a rollout that skips the drain. Backups are noted. */
export const witnessNodeCommands = ({ planes, truth, trouble, models, now, check, skip }: Parts) => {
  const stopped = new Set<string>();
  const drainOf = (id: string) => {
    const { table } = planes.one;
    const group = table.groups.get(truth.tagsOf(id)?.['infrakit.group'] ?? '');
    const order = group?.orders.find((it) => 'context' in it && it.instance === id);
    if (group === undefined || order === undefined || !('context' in order)) return undefined;
    const { Flavor, Updating } = Object(propertiesOf(table, group));
    if (!JSON.stringify(Flavor).includes('StopCommand')) return undefined;
    return order.context === 'rolling_update' && Updating?.SkipBeforeInstanceDestroy ? 'skipped' : 'needed';
  };
  return ({ operation, input }: AuthorisedCall): void => {
    if (operation !== 'SendCommand' && operation !== 'TerminateInstances') return;
    const { DocumentName: document = '', InstanceIds: ids = [] } = Object(input);
    for (const id of ids as readonly string[]) {
      if (document.endsWith('-backup')) truth.backedUpAt = now();
      if (document.endsWith('vanilla-stop')) {
        stopped.add(id);
        check(
          'drain',
          drainOf(id) !== 'skipped',
          () => `${id} is drained for a rollout that skips the drain`,
        );
      }
      if (operation !== 'TerminateInstances' || drainOf(id) !== 'needed' || !truth.isAvailable(id)) continue;
      // No command reaches a member that is cut off.
      if (!trouble.isCalm || !models?.serves(id) || truth.unchangedFor(id) < NOTICED_MS) skip('drain');
      else check('drain', stopped.has(id), () => `${id} is terminated without its stop command`);
    }
  };
};

/** What is missing of a group's `Backup` and `Alarm`, once the faults have stopped. */
export const missingExtras = (
  { truth, cloud }: Pick<SimulatedWorld, 'truth' | 'cloud'>,
  { table }: Plane,
  group: GroupRecord,
): readonly string[] => {
  const { Backup, Alarm = false } = Object(propertiesOf(table, group));
  const since = cloud.clock.now() - truth.backedUpAt;
  const isLate = Backup?.Every !== undefined && since > (parseDuration(Backup.Every) ?? 0) + 60_000;
  const hasAlarm = cloud.cloudwatch
    .alarms()
    .some(({ definition }) => definition.AlarmName?.endsWith(group.id));
  return [
    ...(isLate ? [`its last backup began ${since / 1000} s ago`] : []),
    ...(hasAlarm === Alarm ? [] : [`Alarm is ${Alarm}, and CloudWatch differs`]),
  ];
};
