/** The steps for a pet whose software has not started. */

import type { NewerDataDetails } from '../../problem/cause-facts/group-facts.js';
import {
  type AdviceContext,
  type AdviceStep,
  addDataLossWarning,
  adviceToReadBootOutput,
  adviceToResumeRollout,
  adviceToRunCommand,
  adviceToWait,
  asFollowUpStep,
  type OptionalAdviceSteps,
} from './step.js';

/** Returns the steps that show an instance's boot log: through EC2, which also works after a termination, and on the node. */
export const adviceToReadBootLog = (it: AdviceContext): OptionalAdviceSteps => [
  adviceToReadBootOutput(it),
  it.instance !== undefined && {
    kind: 'inspect',
    does: `read its log, with "holdfast shell ${it.group} ${it.instance} -- sudo cat /var/log/cloud-init-output.log"`,
  },
];

/**
 * Returns the advice for a rollout whose release has written to a pet's volumes. A rollback comes last, because it starts the older
 * software on that data.
 * @param isSuspended a restore then brings back the older software too, so it can come before the rollback.
 */
export const adviceForNewerData = (
  it: AdviceContext,
  { state, instance = it.instance, snapshot }: NewerDataDetails,
  { isSuspended }: { readonly isSuspended: boolean },
): OptionalAdviceSteps => [
  state === 'healthy' && isSuspended && adviceToResumeRollout(it, 'continues the rollout'),
  state === 'kept' && adviceToWait(`${instance} may be upgrading its data, and stays until it is healthy`),
  ...(state === 'healthy' ? [] : adviceToReadBootLog({ ...it, instance })),
  ...(state === 'down'
    ? (it.because ?? []).filter(({ command }) => !command?.includes(' group rollback '))
    : []),
  state === 'down' && adviceToWait('Holdfast launches the release again'),
  ...(it.canRollBack ? returnToOlderData(it, snapshot, isSuspended) : []),
];

const returnToOlderData = (
  { group }: AdviceContext,
  snapshot: string | undefined,
  isSuspended: boolean,
): readonly AdviceStep[] => {
  const rollBack = (does: string) => adviceToRunCommand(`group rollback ${group}`, does);
  const onNewerData = "starts the older software on the release's data";
  if (snapshot === undefined)
    return [
      rollBack(
        `${onNewerData}; if it cannot read that, restore a snapshot of "holdfast volume snapshots ${group}"`,
      ),
    ];
  const restore = addDataLossWarning(
    adviceToRunCommand(`volume restore ${group} ${snapshot}`, 'returns to the data from before the release'),
    "the older software cannot read the release's data",
    'the writes since that snapshot',
  );
  return isSuspended
    ? [restore, asFollowUpStep(rollBack(`withdraws the release; without the restore it ${onNewerData}`))]
    : [rollBack(onNewerData), asFollowUpStep(restore)];
};
