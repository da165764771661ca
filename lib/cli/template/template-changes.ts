import { isProtectedInStack } from '../../config/declared-data.js';
import { contentHash } from '../../core/base/content-hash.js';
import type { Json, JsonObject } from '../../core/base/json.js';
import { GROUP_API_FUNCTION_VARIABLE } from '../../core/deployment.js';
import { droppedProtectedGroups } from '../../core/group/group-listing.js';
import { hashedConfigParts } from '../../core/spec/config-hash.js';
import { flavorRegistry } from '../../flavors/index.js';
import { ReferenceResolver, type ReferencesBeforeAndAfter, unknownReferencesIn } from './references.js';
import { findConflictingInterfaceAddresses } from './taken-addresses.js';
import { asObjectOrEmpty, type CfnTemplate, type DeployedStack, templateSectionOf } from './template.js';

/** The effect of a deployment on a group, or on a nested stack that may declare some. */
export type TemplateChange =
  | ({ readonly kind: 'commit'; readonly properties: Json } & OfGroup)
  | ({
      readonly kind: 'unknown';
      /** The references whose values cannot be known before the deployment. */
      readonly references: readonly string[];
      /** Whether the keys whose change replaces all instances are new, stay the same, or may change. */
      readonly config: 'new' | 'same' | 'may change';
      /**
       * The group's properties in the deployed and the new template, with placeholders for unknown values. Absent unless both can
       * be parsed.
       */
      readonly documents?: Readonly<Record<'before' | 'after', Json>>;
      /** The private addresses of the group's new network interfaces that are already in use. */
      readonly takenAddresses: readonly string[];
    } & OfGroup)
  | ({
      readonly kind: 'removed';
      readonly policy: 'destroy' | 'unwatch' | 'retain';
      readonly hasInterfaces: boolean;
      /** Whether the deployed template has `Protect: true`. */
      readonly isProtected: boolean;
      /** Whether the group is protected only because its members hold data, and not by `Protect: true`. */
      readonly hasData: boolean;
    } & OfGroup)
  /**
   * A protected group is missing from the app, so the control plane in this stack fails the deployment. `entry` names the group as
   * `STACK/ID`.
   */
  | { readonly kind: 'dropped'; readonly id: string; readonly entry: string }
  | { readonly kind: 'nested'; readonly id: string };

interface OfGroup {
  readonly id: string;
  /** The API function of the group's control plane; empty if the template does not show it. */
  readonly apiFunction: string;
}

interface Declared {
  /** The custom resource's properties. CloudFormation sends an update only if they change. */
  readonly request: JsonObject;
  /** `true` if the resource certainly exists, or else a placeholder for the unknown value of its `Condition`. */
  readonly exists: true | string;
  readonly apiFunction: Json;
  readonly isRetained: boolean;
  readonly readsOutputs: boolean;
}

const GROUP_LIST = 'Custom::HoldfastGroupAlarms';

/** Compares a template with the deployed one. An unchanged resource commits nothing, whatever an operator has committed since. */
export function templateChanges(stack: DeployedStack, template: CfnTemplate): readonly TemplateChange[] {
  const references = ReferenceResolver.of(stack, template);
  const before = groupsOf(stack.template, references.before);
  const after = groupsOf(template, references.after);
  const isBehind = [...stack.producers.values()].some(({ isNewer }) => isNewer);
  const nested = [stack.template, template].flatMap((it) =>
    resourcesOfType(it, 'AWS::CloudFormation::Stack').map(([id]) => id),
  );
  const dropped = droppedByLists(stack.template, template);
  return [
    ...dropped,
    ...[...after].flatMap(
      ([id, group]) => changeOf(id, before.get(id), group, { isBehind, sides: references }) ?? [],
    ),
    ...[...before]
      .filter(([id]) => !after.has(id) && !dropped.some((it) => it.id === id))
      .map(([id, declared]): TemplateChange => {
        const { isRetained, request, apiFunction } = declared;
        const policy = isRetained ? 'retain' : request.OnDelete === 'destroy' ? 'destroy' : 'unwatch';
        const hasInterfaces = String(request.Properties).includes('"NetworkInterfaceIds"');
        const isProtected = String(request.Properties).includes('"Protect":true');
        const hasData = !isProtected && isProtectedInStack(propertiesOf(declared), flavorRegistry());
        const group = { id: nameOf(id), apiFunction: String(apiFunction) };
        return { kind: 'removed', ...group, policy, hasInterfaces, isProtected, hasData };
      }),
    ...[...new Set(nested)]
      .filter((id) => !isSame(references.before.properties(id), references.after.properties(id)))
      .map((id): TemplateChange => ({ kind: 'nested', id })),
  ];
}

const droppedByLists = (deployed: CfnTemplate, next: CfnTemplate) => {
  const lists = new Map(resourcesOfType(next, GROUP_LIST));
  return resourcesOfType(deployed, GROUP_LIST)
    .flatMap(([id, { Properties }]) =>
      droppedProtectedGroups(asObjectOrEmpty(Properties), asObjectOrEmpty(lists.get(id)?.Properties)),
    )
    .map((entry) => ({ kind: 'dropped', id: entry.slice(entry.indexOf('/') + 1), entry }) as const);
};

const isSame = (one: Json, other: Json): boolean => contentHash(one) === contentHash(other);

const nameOf = (groupId: string): string => unknownReferencesIn(groupId)[0] ?? groupId;

const resourcesOfType = (template: CfnTemplate, type: string) =>
  [...templateSectionOf(template, 'Resources')].filter(([, { Type }]) => Type === type);

function groupsOf(template: CfnTemplate, references: ReferenceResolver): ReadonlyMap<string, Declared> {
  const groups = new Map<string, Declared>();
  for (const [id, { Properties, DeletionPolicy }] of resourcesOfType(template, 'Custom::HoldfastGroup')) {
    const exists = references.exists(id);
    if (exists === false) continue;
    // A change of only `Watch` commits nothing.
    const { ServiceToken: _, Watch: _watch, ...request } = references.properties(id);
    const [handler] = [asObjectOrEmpty(asObjectOrEmpty(Properties).ServiceToken)['Fn::GetAtt']].flat();
    const variables = asObjectOrEmpty(
      asObjectOrEmpty(references.properties(String(handler)).Environment).Variables,
    );
    const isRetained = String(DeletionPolicy).startsWith('Retain');
    groups.set(String(request.GroupId), {
      request,
      exists,
      apiFunction: variables[GROUP_API_FUNCTION_VARIABLE] ?? '',
      isRetained,
      readsOutputs: JSON.stringify(Properties ?? null).includes('"Fn::GetStackOutput"'),
    });
  }
  return groups;
}

/**
 * Returns the effect of the deployment on one group, if any. `isBehind` says that another stack's output may have changed since the
 * last deployment; a group that reads outputs may then change although its template has not.
 */
function changeOf(
  id: string,
  before: Declared | undefined,
  after: Declared,
  { isBehind, sides }: { readonly isBehind: boolean; readonly sides: ReferencesBeforeAndAfter },
): TemplateChange | undefined {
  const { request, exists, apiFunction } = after;
  const isInDoubt = isBehind && after.readsOutputs;
  if (exists === true && !isInDoubt && before !== undefined && isSame(before.request, request))
    return undefined;
  const references = unknownReferencesIn([exists, id, request.Properties ?? null, apiFunction]);
  const properties = propertiesOf(after);
  if (references.length === 0)
    return { kind: 'commit', id, properties: properties ?? null, apiFunction: String(apiFunction) };
  const old = before && propertiesOf(before);
  const isKept =
    exists === true &&
    !isInDoubt &&
    old &&
    properties &&
    isSame(hashedConfigParts(old), hashedConfigParts(properties));
  return {
    kind: 'unknown',
    id: nameOf(id),
    apiFunction: String(apiFunction),
    references,
    config: !before ? 'new' : isKept ? 'same' : 'may change',
    ...(old && properties ? { documents: { before: old, after: properties } } : {}),
    takenAddresses: findConflictingInterfaceAddresses(references, sides),
  };
}

/** Parses a group's Properties, or returns `undefined`. The text is not valid JSON if a number or a list in it is unknown. */
function propertiesOf({ request }: Declared): Json | undefined {
  try {
    return JSON.parse(String(request.Properties));
  } catch {
    return undefined;
  }
}
