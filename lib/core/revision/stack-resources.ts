/** A CloudFormation resource that declares a group (docs/internals/protocol/rollouts.md#resources-that-declare-a-group). */
export interface StackResource {
  /** A hash of the resource's stack, logical ID and physical ID, or `unknown` for a placeholder. */
  readonly id: string;
  /** A hash of the group's properties in its template. */
  readonly document?: string;
  /** A hash of the ID of its last request, by which a repeated Create finds the resource. */
  readonly request?: string;
  /**
   * The resource no longer declares the group. It stays in the list, so that a repeated Delete is not attributed to the placeholder
   * for an unknown resource.
   */
  readonly deleted?: true;
  /**
   * Set on the placeholder for an unknown resource if no CloudFormation request is recorded. The group was committed by a user, or
   * by a stack that named no resource.
   */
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

/** The CloudFormation resources of a group that was restored into an empty table: one placeholder for an unknown resource. */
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

/**
 * Whether a CloudFormation stack is known to declare the group. A placeholder for an unknown resource does not show that, because a
 * restore or a user's commit leaves one too.
 */
export const isDeclaredByStack = (group: Parameters<typeof stackResourcesOf>[0]): boolean =>
  declaringStackResources(stackResourcesOf(group)).some(
    ({ id, presumed }) => id !== UNKNOWN || (!presumed && group.stackUpdates !== undefined),
  );

/**
 * Returns the group's CloudFormation resources with this resource's request recorded. A resource that is neither new nor listed
 * replaces the placeholder for the unknown one.
 */
export const recordStackResourceRequest = (
  all: Resources,
  { resource, isNew }: StackDeclaration,
): Resources => {
  if (resource.request !== undefined && all.some(({ request }) => request === resource.request)) return all;
  const replaced = isNew || all.some(({ id }) => id === resource.id) ? resource.id : UNKNOWN;
  // An update drops the presumed unknown resource, since any move between owners is over by the next deployment. Otherwise a
  // resource could never remove a group that it took over from a user.
  const isUpdate = !isNew && !resource.deleted;
  return [resource, ...all.filter(({ id, presumed }) => id !== replaced && !(presumed && isUpdate))]
    .sort((a, b) => Number(a.deleted ?? false) - Number(b.deleted ?? false))
    .slice(0, MAX_STACK_RESOURCES);
};

/** Returns the group's CloudFormation resources with this one marked as deleted, after its Delete or its failed creation. */
export const markStackResourceDeleted = (resources: Resources, id: string, isNew: boolean): Resources =>
  recordStackResourceRequest(resources, { resource: { id, deleted: true }, isNew });
