import { contentHash } from '../base/content-hash.js';
import type { Rollout } from '../rollout.js';
import { isRolloutRunning, isRolloutSuspended } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import { revisionKey } from './untried.js';

/**
 * Returns a hash of what a revision launches and where, to identify the result of a launch dry run. A change of size keeps the
 * hash, so the result stays valid.
 */
export const launchCheckKey = (revision: Revision): string =>
  contentHash([revisionKey(revision), revision.pools.map((pool) => ({ ...pool }))]);

/** Whether the rollout's phase allows no further instance of its revision. */
const isAtLimit = (rollout: Rollout | undefined): boolean =>
  isRolloutRunning(rollout) && (rollout.phase === 'canary-bake' || rollout.phase === 'checkpoint');

/** The revision that would replace a lost instance. */
export const revisionForLaunchDryRun = (
  { rollout }: { readonly rollout?: Rollout },
  declared: Revision,
  steady: Revision | undefined,
): Revision => ((isAtLimit(rollout) || isRolloutSuspended(rollout)) && steady) || declared;
