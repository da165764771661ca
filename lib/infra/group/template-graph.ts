import { CfnResource, Stack } from 'aws-cdk-lib';
import type { Construct } from 'constructs';

/** The parts of a template's resource that decide when CloudFormation creates it. */
interface Rendered {
  readonly Properties?: unknown;
  readonly DependsOn?: string | readonly string[];
  readonly Condition?: string;
}

/** A resource, followed by the nested stacks that contain it. Each is in another template. */
export const resourceAndEnclosingStacks = (resource: CfnResource): readonly CfnResource[] => {
  const outer = resource.stack.nestedStackResource;
  return [resource, ...(outer ? resourceAndEnclosingStacks(outer) : [])];
};

/**
 * The resources of one deployment, nested stacks included, as CloudFormation will read them. Use it during validation,
 * when references are final. It renders each resource once, on demand.
 */
export class TemplateGraph {
  readonly resources: readonly CfnResource[];
  readonly #rendered = new Map<CfnResource, Rendered | undefined>();
  readonly #byLogicalId = new Map<Stack, ReadonlyMap<string, CfnResource>>();

  constructor(member: Construct) {
    const own = Stack.of(member);
    const stack =
      (own.nestedStackResource && resourceAndEnclosingStacks(own.nestedStackResource).at(-1)?.stack) ?? own;
    this.resources = stack.node.findAll().filter(CfnResource.isCfnResource);
  }

  /**
   * A resource with its overrides, or `undefined` if the CDK omits it, like an empty policy. The CDK has no public way
   * to render one.
   */
  rendered(resource: CfnResource): Rendered | undefined {
    if (!this.#rendered.has(resource)) {
      const { Resources = {} } = resource.stack.resolve(resource._toCloudFormation());
      this.#rendered.set(resource, Object.values<Rendered>(Resources)[0]);
    }
    return this.#rendered.get(resource);
  }

  /** Whether a resource's properties contain one of these values, which may be tokens. */
  names(resource: CfnResource, values: readonly string[]): boolean {
    const text = JSON.stringify(this.rendered(resource)?.Properties ?? {});
    return values.some((value) => text.includes(JSON.stringify(resource.stack.resolve(value))));
  }

  /** The resources of the same template to which a resource refers. */
  references(resource: CfnResource): readonly CfnResource[] {
    return this.#find(resource.stack, referencedIds(this.rendered(resource)));
  }

  /** The resources that CloudFormation creates directly before this one. */
  predecessors(resource: CfnResource): readonly CfnResource[] {
    const declared = [this.rendered(resource)?.DependsOn ?? []].flat();
    return [...this.references(resource), ...this.#find(resource.stack, declared)];
  }

  /** Whether CloudFormation creates `later` only after `earlier`, which is in the same template. */
  follows(later: CfnResource, earlier: CfnResource): boolean {
    const reached = new Set([later]);
    for (const resource of reached) {
      if (resource === earlier) return true;
      for (const next of this.predecessors(resource)) reached.add(next);
    }
    return false;
  }

  #find(stack: Stack, ids: readonly string[]): readonly CfnResource[] {
    const known =
      this.#byLogicalId.get(stack) ??
      new Map(
        this.resources.filter((it) => it.stack === stack).map((it) => [stack.resolve(it.logicalId), it]),
      );
    this.#byLogicalId.set(stack, known);
    return ids.flatMap((id) => known.get(id) ?? []);
  }
}

/** `Ref`, `Fn::GetAtt` and `Fn::Sub` imply a dependency (CloudFormation Template Reference, "DependsOn attribute"). */
function referencedIds(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, argument]) => {
    const [first] = [argument].flat();
    const text = typeof first === 'string' ? first : '';
    return [
      ...(key === 'Ref' || key === 'Fn::GetAtt' ? text.split('.', 1) : []),
      ...(key === 'Fn::Sub' ? (text.match(/(?<=\$\{)\w+/g) ?? []) : []),
      ...referencedIds(argument),
    ];
  });
}
