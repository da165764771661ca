/**
 * Decides whether a group's volumes are mounted before its image's services start, if its document does not say. That needs
 * cloud-init, and an image without it would boot without its volumes, so only a new group gets the default.
 */

import { volumeId } from '../../core/base/ids.js';
import { keysAtPath } from '../../core/base/json-path.js';
import type { GroupSpec, Revision, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import { statedBeforeServices } from '../../core/spec/launch-defaults.js';
import { MAX_USER_DATA_BYTES } from '../../core/spec/user-data.js';
import { renderLaunchRequestOfRevision } from '../render-launch.js';
import type { Runtime } from '../runtime.js';
import type { RevisionDraft } from './draft-revision.js';
import type { CommitFindings } from './findings.js';
import { isGroupOrStackRollback } from './origin.js';

/** The flavors that run the user's own services. The others stop the distribution's service themselves. */
const FLAVORS_WITH_OWN_SERVICES: readonly string[] = ['vanilla', 'containerd', 'cluster', 'combo'];

const dependsOnDefault = ({ flavor, instance: { properties } }: GroupSpec): boolean =>
  FLAVORS_WITH_OWN_SERVICES.includes(flavor.plugin) &&
  keysAtPath([properties], ['Volumes']).length > 0 &&
  statedBeforeServices(properties) === undefined;

/**
 * Returns the default to store with a config. A known group keeps its own. So does one whose volumes exist, as after the loss of
 * the table.
 */
export const chooseMountDefault = async (
  { volumes }: Pick<Runtime, 'volumes'>,
  spec: GroupSpec,
  { record, current }: Pick<RevisionDraft, 'record' | 'current'>,
): Promise<Pick<ValuesResolvedAtCommit, 'beforeServices'>> => {
  const isOn =
    record === undefined
      ? dependsOnDefault(spec) && (await volumes.kept(spec.id, 'any')).length === 0
      : current?.pins.beforeServices;
  return isOn ? { beforeServices: true } : {};
};

/** Names the default in the plan of a new group, and its absence when an existing group's instances are replaced. */
export const checkMountDefault = (
  { record, current, revision, origin }: RevisionDraft,
  runtime: Runtime,
): CommitFindings => {
  const { spec, pins } = revision;
  if (!dependsOnDefault(spec) || current?.spec.configHash === spec.configHash) return {};
  if (!pins.beforeServices) return isGroupOrStackRollback(origin) ? {} : { says: [MOUNTED_LATE] };
  const excess = bootScriptBytes(runtime, revision) - MAX_USER_DATA_BYTES;
  const message = `the boot script is ${excess} bytes too long with what mounts the volumes before services: shorten it, or set "BeforeServices": false`;
  return {
    says: record === undefined ? [MOUNTED_EARLY] : [],
    issues: excess > 0 && !origin.again ? [{ path: 'Properties.Instance.Properties.Volumes', message }] : [],
  };
};

const MOUNTED_EARLY =
  'Volumes are mounted before services start; an image without cloud-init needs BeforeServices: false';
const MOUNTED_LATE =
  'Services that the image starts run before the volumes are mounted; with cloud-init, set BeforeServices: true';

/** Returns the size of the longest pet's user data. The parser has measured it without the default. */
const bootScriptBytes = (runtime: Runtime, revision: Revision): number => {
  const { allocation } = revision.spec;
  const [slot] =
    allocation.kind === 'size' ? [] : allocation.logicalIds.toSorted((a, b) => b.length - a.length);
  if (slot === undefined) return 0;
  const sample = { id: volumeId('vol-0123456789abcdef0'), slot, zone: '', letter: 'p', at: 0 };
  const volumes = (revision.volumes ?? []).map(({ name }) => ({ ...sample, name }));
  const { UserData } = renderLaunchRequestOfRevision(runtime, revision, slot, volumes);
  return typeof UserData === 'string' ? Buffer.byteLength(UserData, 'base64') : 0;
};
