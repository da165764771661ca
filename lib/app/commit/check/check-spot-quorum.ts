import type { Revision } from '../../../core/spec/group-spec.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';
import { isGroupOrStackRollback } from '../origin.js';
import { returnsToLastConvergedConfig } from '../returns-to-steady.js';

/**
 * Returns the `RunInstancesInput` key that puts every member on Spot, if the group is a cluster without persistent volumes;
 * otherwise `undefined`.
 */
const spotKeyOf = async ({ pins: resolver }: Runtime, { quorum, volumes, spec, pins }: Revision) =>
  quorum !== undefined && volumes === undefined
    ? resolver.spotSource(spec.instance.properties, pins)
    : undefined;

/**
 * Refuses a commit that newly puts all copies of a cluster's data on Spot instances. Stored specs, adoptions and rollbacks are
 * accepted, because their instances already run on Spot, and fixing the spec would replace them.
 */
export const checkSpotQuorum = async (commit: CommitEffects, runtime: Runtime): Promise<CommitFindings> => {
  const { current, revision, origin, adoption, isPinned } = commit;
  if (
    isPinned ||
    adoption.ids.length > 0 ||
    isGroupOrStackRollback(origin) ||
    returnsToLastConvergedConfig(commit)
  )
    return {};
  const key = await spotKeyOf(runtime, revision);
  if (key === undefined || (current && (await spotKeyOf(runtime, current)))) return {};
  const { plugin, properties } = revision.spec.flavor;
  const orVolumes = runtime.flavors.find(plugin)?.keepsVolumes?.(properties) ? ', or add Volumes' : '';
  const message = `${key} puts every copy of the cluster's data on Spot, and EC2 may take all members at once. Use the key Spot instead, which keeps a majority on-demand${orVolumes}`;
  return { issues: [{ path: `Properties.Instance.Properties.RunInstancesInput.${key}`, message }] };
};
