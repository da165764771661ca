/** A CloudFormation resource that declares a group (docs/internals/protocol/rollouts.md#resources-that-declare-a-group). */
export interface StackResource {
  /** A hash of its stack, logical ID and physical ID, or `unknown`. */
  readonly id: string;
  /** A hash of the group's properties in its template. */
  readonly document?: string;
  /** A hash of the ID of its last request, by which a repeated Create finds the resource. */
  readonly request?: string;
  /**
   * The resource no longer declares the group. It stays on record, so that a repeated Delete is not taken for the unknown
   * resource's.
   */
  readonly deleted?: true;
  /** The unknown resource has no request on record: a user committed the group, or a stack that named no resource. */
  readonly presumed?: true;
}

/** A resource's request to declare a group. `isNew`: the resource has not declared this group before. */
export interface StackDeclaration {
  readonly resource: StackResource;
  readonly isNew: boolean;
}

type Resources = readonly StackResource[];

export const MAX_STACK_RESOURCES = 8;

const UNKNOWN = 'unknown';

/** The stack resources of a restored group: one unknown resource. */
export const UNKNOWN_STACK_RESOURCES: Resources = [{ id: UNKNOWN }];

/**
 * Returns the CloudFormation resources on record for a group. A stored group without a list counts as declared by one unknown
 * resource.
 */
export const stackResourcesOf = (group: {
  readonly stackResources?: Resources;
  readonly stackUpdates?: unknown;
}): Resources =>
  group.stackResources ??
  (group.stackUpdates === undefined ? [{ id: UNKNOWN, presumed: true }] : UNKNOWN_STACK_RESOURCES);

/** The resources that declare the group. The one with the latest request is first. */
export const declaringStackResources = (resources: Resources): Resources =>
  resources.filter(({ deleted }) => !deleted);

/** Whether a stack is known to declare the group. A restore or a user's commit also leaves an unknown resource. */
export const isDeclaredByStack = (group: Parameters<typeof stackResourcesOf>[0]): boolean =>
  declaringStackResources(stackResourcesOf(group)).some(
    ({ id, presumed }) => id !== UNKNOWN || (!presumed && group.stackUpdates !== undefined),
  );

/** Records a resource's request. A resource that is neither new nor on record is the unknown one. */
export const recordStackResourceRequest = (
  all: Resources,
  { resource, isNew }: StackDeclaration,
): Resources => {
  if (resource.request !== undefined && all.some(({ request }) => request === resource.request)) return all;
  const replaced = isNew || all.some(({ id }) => id === resource.id) ? resource.id : UNKNOWN;
  // A move is over by the next deployment. Otherwise no resource could ever remove a group that it took over from a user.
  const isUpdate = !isNew && !resource.deleted;
  return [resource, ...all.filter(({ id, presumed }) => id !== replaced && !(presumed && isUpdate))]
    .sort((a, b) => Number(a.deleted ?? false) - Number(b.deleted ?? false))
    .slice(0, MAX_STACK_RESOURCES);
};

/** The list after a resource's Delete, or after the failed creation of a new resource. */
export const markStackResourceDeleted = (resources: Resources, id: string, isNew: boolean): Resources =>
  recordStackResourceRequest(resources, { resource: { id, deleted: true }, isNew });
