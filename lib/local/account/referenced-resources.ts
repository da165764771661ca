import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';

/** The AWS resources that a group's properties, or an instance plugin's, reference. */
export interface ReferencedResources {
  readonly images: readonly string[];
  /** Parameters that name an image. */
  readonly parameters: readonly string[];
  readonly instanceTypes: readonly string[];
  readonly zones: readonly string[];
  readonly subnets: readonly string[];
  /** The private addresses that pets declare. */
  readonly addresses: readonly string[];
  readonly keyPairs: readonly string[];
  readonly securityGroups: readonly string[];
  /** Security groups that are referenced by name instead of ID. */
  readonly securityGroupNames: readonly string[];
  readonly launchTemplates: readonly {
    readonly id?: string;
    readonly name?: string;
    readonly version?: string;
  }[];
  /** Network interfaces, each with the logical ID that it is for. */
  readonly interfaces: readonly { readonly id: string; readonly slot: string }[];
  /** The ARNs of target groups. */
  readonly targetGroups: readonly string[];
  /** The names of the queues that a group tracks. */
  readonly queues: readonly string[];
  /** Names of functions that hooks call. */
  readonly functions: readonly string[];
}

const ALIAS = 'resolve:ssm:';

/**
 * Returns the AWS resources that a document references. The document must have passed the parser; values that are not strings are
 * skipped.
 */
export function referencedResourcesOf(given: Json): ReferencedResources {
  const document = objectOf(given);
  const properties = objectOf(
    document.Instance === undefined ? given : objectOf(document.Instance).Properties,
  );
  const input = objectOf(properties.RunInstancesInput);
  const interfaces = listOf(input.NetworkInterfaces).map(objectOf);
  const images = textsOf(input.ImageId);
  const template = objectOf(input.LaunchTemplate);
  const [id] = textsOf(template.LaunchTemplateId);
  const [name] = textsOf(template.LaunchTemplateName);
  const [version] = textsOf(template.Version);
  return {
    images: images.filter((image) => !image.startsWith(ALIAS)),
    parameters: images.flatMap((image) => (image.startsWith(ALIAS) ? image.slice(ALIAS.length) : [])),
    instanceTypes: textsOf(input.InstanceType, properties.InstanceTypes),
    zones: textsOf(objectOf(input.Placement).AvailabilityZone),
    subnets: textsOf(properties.Subnets, input.SubnetId, ...interfaces.map(({ SubnetId }) => SubnetId)),
    addresses: textsOf(objectOf(document.Allocation).LogicalIDs),
    keyPairs: textsOf(input.KeyName),
    securityGroups: textsOf(input.SecurityGroupIds, ...interfaces.map(({ Groups }) => Groups)),
    securityGroupNames: textsOf(input.SecurityGroups),
    launchTemplates:
      id === undefined && name === undefined
        ? []
        : [{ ...(id && { id }), ...(name && { name }), ...(version && { version }) }],
    interfaces: Object.entries(objectOf(properties.NetworkInterfaceIds)).flatMap(([slot, id]) =>
      typeof id === 'string' ? [{ id, slot }] : [],
    ),
    targetGroups: textsOf(properties.TargetGroupARNs),
    queues: textsOf(
      ...listOf(objectOf(document.Scaling).Track).map((tracked) => objectOf(tracked).Queue),
    ).flatMap((url) => url.split('/').at(-1) ?? []),
    functions: textsOf(
      ...Object.values(objectOf(document.Hooks)).map((hook) => objectOf(hook).Function),
    ).flatMap((arn) => arn.split(':')[6] ?? []),
  };
}

const objectOf = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

const listOf = (value: Json | undefined): readonly Json[] =>
  Array.isArray(value) ? value : value === undefined ? [] : [value as Json];

/** The distinct non-empty strings among these values and lists. */
const textsOf = (...values: readonly (Json | undefined)[]): readonly string[] =>
  [
    ...new Set(values.flatMap(listOf).filter((value) => typeof value === 'string' && value !== '')),
  ] as readonly string[];
