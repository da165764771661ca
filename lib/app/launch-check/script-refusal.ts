import type { LogicalId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { LaunchCheckRefusal } from '../../core/group/launch-check.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { instancePluginOf } from '../../core/spec/instance-plugin.js';
import { MAX_USER_DATA_BYTES, userDataOf } from '../../core/spec/user-data.js';
import type { VolumeRecord } from '../../core/volumes/volume.js';
import { renderLaunchRequestOfRevision } from '../render-launch.js';
import type { Runtime } from '../runtime.js';

/** An upper bound on the difference in size between the boot scripts that a built-in flavor builds for two pets of a group. */
const PET_BYTES = 512;

/**
 * Caches the size of each revision's boot script, because packing a script costs more than a plan. The size changes only when the
 * revision's pets get volumes.
 */
const bootScriptSizes = new WeakMap<Revision['spec'], { readonly volumes: number; readonly bytes: number }>();

/**
 * Returns a refusal if a revision's boot script exceeds EC2's size limit. The part that the flavor adds may have grown since the
 * commit.
 */
export const bootScriptRefusal = (
  runtime: Runtime,
  revision: Revision,
  { volumes = [] }: Pick<GroupRecord, 'volumes'>,
): LaunchCheckRefusal | undefined => {
  const { spec } = revision;
  if (instancePluginOf(spec) !== undefined) return undefined;
  const known = bootScriptSizes.get(spec);
  const bytes = known?.volumes === volumes.length ? known.bytes : longestScript(runtime, revision, volumes);
  bootScriptSizes.set(spec, { volumes: volumes.length, bytes });
  if (bytes <= MAX_USER_DATA_BYTES) return undefined;
  const isUserData = userDataOf(spec.instance.properties) !== '';
  return {
    why: `the boot script has ${bytes} bytes after packing, of at most ${MAX_USER_DATA_BYTES}; shorten your part of it`,
    cause: {
      kind: 'launch-refused',
      key: isUserData ? 'Instance.Properties.RunInstancesInput.UserData' : 'Flavor.Properties',
    },
    extent: 'all',
    missingSubnets: [],
  };
};

const longestScript = (runtime: Runtime, revision: Revision, volumes: readonly VolumeRecord[]): number => {
  const bytesFor = (slot: LogicalId | undefined): number => {
    const { UserData } = renderLaunchRequestOfRevision(runtime, revision, slot, volumes);
    return typeof UserData === 'string' ? Buffer.byteLength(UserData, 'base64') : 0;
  };
  const { allocation } = revision.spec;
  const [first, ...others] = allocation.kind === 'size' ? [] : allocation.logicalIds;
  const bytes = bytesFor(first);
  const allFit = revision.pins.prepared === undefined && bytes + PET_BYTES <= MAX_USER_DATA_BYTES;
  return allFit ? bytes : Math.max(bytes, ...others.map(bytesFor));
};
