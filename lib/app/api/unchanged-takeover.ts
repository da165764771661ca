import type { Json } from '../../core/base/json.js';
import { getAtPath } from '../../core/base/json-path.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { isStoredSpecOfDocument } from '../../core/revision/applied-document.js';
import { isFromDocument } from '../../core/revision/history.js';
import { declaringStackResources, stackResourcesOf } from '../../core/revision/stack-resources.js';
import { lastDocumentSize } from '../../core/scaling/kept-size.js';
import { loadRevisionIfReadable } from '../commit/draft-revision.js';
import type { Runtime } from '../runtime.js';

/**
 * The group properties that a new CloudFormation resource declares, with their hash (`document`) and the hash of all the resource's
 * properties (`version`).
 */
interface TakeoverProperties {
  readonly properties: Json;
  readonly document: string | undefined;
  readonly version: string;
}

const ALLOCATION_SIZE_PATH = ['Allocation', 'Size'];

/**
 * Whether a new CloudFormation resource declares a managed group exactly as the previous resource did or, failing that, as the
 * group's last committed document did. The group itself may have changed since.
 */
export const isRedeclaredWithoutChange = async (
  runtime: Runtime,
  group: GroupRecord | undefined,
  { properties, document, version }: TakeoverProperties,
): Promise<boolean> => {
  if (group?.watch !== 'watched') return false;
  const { id, stackResources, stackUpdates, history } = group;
  const [predecessor] = declaringStackResources(stackResourcesOf(group));
  if (predecessor?.document !== undefined) return predecessor.document === document;
  // If the previous resource has no stored document hash, the version of its last request is compared instead. That version matches
  // only within the same stack.
  const request = stackUpdates?.find(({ replaces }) => !stackResources?.some((it) => it.id === replaces));
  if (predecessor !== undefined && request?.version === version) return true;
  const current = await loadRevisionIfReadable(runtime, group);
  if (current?.spec.allocation.kind !== 'size' || !isStoredSpecOfDocument(properties, current.properties))
    return false;
  const entry = history.find(isFromDocument);
  const last =
    entry &&
    (await loadRevisionIfReadable(runtime, { id, specHash: entry.specHash, revision: entry.number }));
  const size = lastDocumentSize(group) ?? (last && getAtPath(last.properties, ALLOCATION_SIZE_PATH));
  return size !== undefined && size === getAtPath(properties, ALLOCATION_SIZE_PATH);
};
