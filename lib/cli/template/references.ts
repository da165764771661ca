import { contentHash } from '../../core/base/content-hash.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { CFN_RESOURCE_TYPES } from './resource-types.js';
import { asObjectOrEmpty, type CfnTemplate, type DeployedStack, templateSectionOf } from './template.js';

/** Characters of Unicode's private use area enclose the text that stands for an unknown value. */
const UNKNOWN = /\uE000([^\uE000\uE001]*)\uE001/g;
const DYNAMIC = /\{\{resolve:[^{}]*\}\}/g;

/**
 * Returns a placeholder for a value that is unknown before the deployment. It includes a hash of `basis`, which is everything that
 * determines the value, so two placeholders are equal only if the deployment leaves the value unchanged.
 */
const unknown = (reference: string, basis: Json): string =>
  `\uE000${reference.replace(/["\\{}\p{Cc}\p{Co}]/gu, '')} ${contentHash(basis).slice(0, 16)}\uE001`;

/** The references in a resolved value that have no known value. */
export const unknownReferencesIn = (value: Json): readonly string[] => [
  ...new Set(
    [...JSON.stringify(value).matchAll(UNKNOWN)].map(([, it = '']) => it.slice(0, it.lastIndexOf(' '))),
  ),
];

/** Shows each placeholder in a text as `<REFERENCE>`. */
export const formatPlaceholdersForDisplay = (text: string): string =>
  text.replace(UNKNOWN, (_, it: string) => `<${it.slice(0, it.lastIndexOf(' '))}>`);

const isKnown = (value: Json): boolean => unknownReferencesIn(value).length === 0;
const isScalar = (value: Json | undefined): value is string | number =>
  typeof value === 'string' || typeof value === 'number';

/** The references of the deployed template, and those of the next. */
export type ReferencesBeforeAndAfter = Readonly<Record<'before' | 'after', ReferenceResolver>>;

/** Resolves a template's references as its deployment did or will, with a placeholder for each value that cannot be known. */
export class ReferenceResolver {
  readonly #template: CfnTemplate;
  readonly #resources: ReadonlyMap<string, JsonObject>;
  readonly #stack: DeployedStack;
  /** The resolver of the currently deployed template. Absent if this is that resolver. */
  readonly #deployed: ReferenceResolver | undefined;
  readonly #properties = new Map<string, JsonObject>();

  static of(stack: DeployedStack, template: CfnTemplate): ReferencesBeforeAndAfter {
    const before = new ReferenceResolver(stack.template, stack, undefined);
    return { before, after: new ReferenceResolver(template, stack, before) };
  }

  private constructor(template: CfnTemplate, stack: DeployedStack, deployed: ReferenceResolver | undefined) {
    this.#template = template;
    this.#resources = templateSectionOf(template, 'Resources');
    this.#stack = stack;
    this.#deployed = deployed;
  }

  /** A resource's resolved properties. */
  properties(id: string): JsonObject {
    const known = this.#properties.get(id);
    if (known !== undefined) return known;
    // The empty entry ends a cycle of references, which CloudFormation would refuse.
    this.#properties.set(id, {});
    const resolved = asObjectOrEmpty(this.#resolve(this.#resources.get(id)?.Properties ?? {}));
    this.#properties.set(id, resolved);
    return resolved;
  }

  output(name: string): Json {
    return this.#resolve(templateSectionOf(this.#template, 'Outputs').get(name)?.Value ?? null);
  }

  /** Whether a resource exists after this template's deployment, or else a placeholder. */
  exists(id: string): boolean | string {
    const { Condition } = this.#resources.get(id) ?? {};
    if (Condition === undefined) return this.#resources.has(id);
    const deployed = this.#deployed;
    const isAsDeployed =
      deployed === undefined ||
      (deployed.#resources.get(id)?.Condition === Condition &&
        contentHash(deployed.#conditions()) === contentHash(this.#conditions()));
    return isAsDeployed ? this.#stack.resources.has(id) : this.#undecided(`condition ${Condition}`);
  }

  /** The logical IDs of the resources of a type that are known to exist after this template's deployment. */
  existing(type: string): readonly string[] {
    return [...this.#resources].flatMap(([id, { Type }]) =>
      Type === type && this.exists(id) === true ? id : [],
    );
  }

  #conditions(): Json {
    return this.#resolve(
      JSON.parse(JSON.stringify(this.#template.Conditions ?? {}).replaceAll('"Fn::', '"')),
    );
  }

  /** Returns a placeholder for a value that any deployment can change. */
  #undecided(reference: string): string {
    return unknown(reference, this.#deployed === undefined ? 'before' : 'after');
  }

  /**
   * Returns a placeholder for a dynamic reference. CloudFormation reads a secret again only when it updates the resource for
   * another reason (CloudFormation User Guide, "Get a secret or secret value from Secrets Manager"). So a database's password does
   * not make its endpoint change in every deployment.
   */
  #dynamic(reference: string): string {
    return reference.startsWith('{{resolve:secretsmanager:')
      ? unknown(reference, reference)
      : this.#undecided(reference);
  }

  #resolve(value: Json): Json {
    if (typeof value === 'string') return value.replace(DYNAMIC, (it) => this.#dynamic(it));
    if (Array.isArray(value)) return value.map((it) => this.#resolve(it));
    if (!isJsonObject(value)) return value;
    const entries = Object.entries(value).map(([key, it = null]): [string, Json] => [key, this.#resolve(it)]);
    const [name = '', argument = null] = entries[0] ?? [];
    if (entries.length !== 1 || (name !== 'Ref' && !name.startsWith('Fn::')))
      return Object.fromEntries(entries);
    const basis = name === 'Fn::If' ? [argument, this.#conditions()] : argument;
    const result =
      this.#call(name, argument) ?? unknown([name, ...unknownReferencesIn(argument)].join(' of '), basis);
    // The result is resolved again, because the CDK builds a dynamic reference by joining its parts.
    return typeof result === 'string' ? this.#resolve(result) : result;
  }

  #call(name: string, argument: Json): Json | undefined {
    if (name === 'Fn::GetStackOutput') return this.#stackOutput(asObjectOrEmpty(argument));
    const [first, second, third]: readonly (Json | undefined)[] = Array.isArray(argument)
      ? argument
      : [argument];
    if (!isScalar(first)) return undefined;
    const text = String(first);
    switch (name) {
      case 'Ref':
        return this.#named(text);
      case 'Fn::GetAtt':
        return this.#named(isScalar(second) ? `${text}.${second}` : text);
      case 'Fn::ImportValue':
        return (
          this.#stack.exports.get(text) ?? this.#undecided(`export ${unknownReferencesIn(text)[0] ?? text}`)
        );
      case 'Fn::Join':
        return Array.isArray(second) && second.every(isScalar) ? second.join(text) : undefined;
      case 'Fn::Split':
        return typeof second === 'string' && isKnown(second) ? second.split(text) : undefined;
      case 'Fn::Select':
        return Array.isArray(second) ? second[Number(text)] : undefined;
      case 'Fn::FindInMap': {
        const mapping = asObjectOrEmpty(asObjectOrEmpty(this.#template.Mappings)[text]);
        return (
          asObjectOrEmpty(mapping[String(second)])[String(third)] ??
          unknown(`mapping ${text}`, [argument, mapping])
        );
      }
      case 'Fn::Sub':
        return text.replace(/\$\{([^${}]*)\}/g, (_, variable: string) =>
          variable.startsWith('!')
            ? `\${${variable.slice(1)}}`
            : String(asObjectOrEmpty(second)[variable] ?? this.#named(variable)),
        );
      default:
        return undefined;
    }
  }

  #stackOutput({ StackName, OutputName, Region, RoleArn }: JsonObject): string {
    const isHere =
      RoleArn === undefined && (Region === undefined || Region === this.#parameter('AWS::Region'));
    const producer = isHere ? this.#stack.producers.get(String(StackName)) : undefined;
    const mayChange = this.#deployed !== undefined && producer?.changing.has(String(OutputName));
    const value = mayChange ? undefined : producer?.outputs.get(String(OutputName));
    return value ?? this.#undecided(`output ${OutputName} of stack ${StackName}`);
  }

  /** The value of a parameter, a resource, or `RESOURCE.ATTRIBUTE`. */
  #named(reference: string): Json {
    const [id = '', ...path] = reference.split('.');
    const resource = this.#resources.get(id);
    if (resource === undefined) return this.#parameter(id);
    const physicalId = this.#stack.resources.get(id);
    if (physicalId === undefined || this.#mayReplace(id)) return this.#undecided(reference);
    const type = CFN_RESOURCE_TYPES.get(String(resource.Type));
    if (type !== undefined && path.length === 0) return physicalId;
    const properties = this.properties(id);
    const attribute = new Map(Object.entries(type?.attributes ?? {})).get(path.join('.'));
    const value = attribute?.({
      id: physicalId,
      arn: (service, rest) => {
        const [partition, region, account] = ['Partition', 'Region', 'AccountId'].map((it) =>
          this.#parameter(`AWS::${it}`),
        );
        return ['arn', partition, service, service === 'iam' ? '' : region, account, rest].join(':');
      },
      property: (name) => (isScalar(properties[name]) ? String(properties[name]) : undefined),
    });
    return value ?? unknown(reference, properties);
  }

  #parameter(name: string): Json {
    if (name === 'AWS::NoValue') return unknown(name, null);
    const { parameters, nextParameters } = this.#stack;
    const value = (this.#deployed === undefined ? parameters : nextParameters).get(name);
    if (value === undefined) return this.#undecided(`parameter ${name}`);
    return String(templateSectionOf(this.#template, 'Parameters').get(name)?.Type).includes('List')
      ? value.split(',').map((it) => it.trim())
      : value;
  }

  /** Whether the deployment may replace a resource. For a type that `CFN_RESOURCE_TYPES` lacks, any change may. */
  #mayReplace(id: string): boolean {
    const deployed = this.#deployed;
    return (
      deployed !== undefined && (this.exists(id) !== true || deployed.#identity(id) !== this.#identity(id))
    );
  }

  #identity(id: string): string {
    const { Type = null } = this.#resources.get(id) ?? {};
    const properties = this.properties(id);
    const keys = CFN_RESOURCE_TYPES.get(String(Type))?.replacedBy;
    return contentHash([Type, keys?.map((key) => properties[key] ?? null) ?? properties]);
  }
}
