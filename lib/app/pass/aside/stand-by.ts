import { groupEvent } from '../../../core/group/group-event.js';
import { applyStandby, outOfServiceEntries } from '../../../core/member/set-aside.js';
import { targetGroupName } from '../../../core/text/target-group-name.js';
import { readTargetGroups } from '../../health/read-target-groups.js';
import { publishEvents } from '../../publish-events.js';
import { deregisterTargets, isTargetStillRegistered } from '../drain/deregister.js';
import { reportStandbyRefusal } from '../drain/refused-deregistration.js';
import { type PassState, saveMemberRecords } from '../pass-state.js';

/** Records which members have entered or left standby. */
export const recordStandbyChanges = async (state: PassState): Promise<void> => {
  const marked = applyStandby(state.records, state.group.aside, state.runtime.clock.now());
  const changed = marked.filter((record, index) => record !== state.records[index]);
  await saveMemberRecords(state, changed);
};

/**
 * Keeps standby members out of the target groups, even after a crashed pass or when someone registers them again. Nothing waits
 * for their connections to drain.
 */
export const deregisterStandby = async (state: PassState): Promise<void> => {
  const arns = state.revision.targetGroups ?? [];
  const { group, runtime } = state;
  const now = runtime.clock.now();
  const standing = [...outOfServiceEntries(group.aside, now).values()].filter(
    ({ since, left }) => since !== undefined && !left,
  );
  if (arns.length === 0 || standing.length === 0 || runtime.observes || group.watch !== 'watched') return;
  const readings = [...(await readTargetGroups(runtime.targetGroups, arns)).values()];
  const isUnreadable = readings.some(({ kind }) => kind === 'unreadable');
  const still = standing.filter((it) => readings.some(isTargetStillRegistered(it)));
  const refusals = await deregisterTargets(state, arns, isUnreadable ? standing : still);
  const [refusal] = refusals.values();
  if (refusal !== undefined) await reportStandbyRefusal(state, refusal);
  await publishEvents(
    runtime,
    still
      .filter(({ instance }) => !refusals.has(instance))
      .map(({ instance }) =>
        groupEvent(
          now,
          'instance.deregistered',
          group.id,
          `from ${arns.map(targetGroupName).join(', ')}, since it is in standby`,
          { instance, what: `standby-${instance}` },
        ),
      ),
  );
};
