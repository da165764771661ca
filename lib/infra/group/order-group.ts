import { Annotations, type CfnResource } from 'aws-cdk-lib';
import { CfnRole } from 'aws-cdk-lib/aws-iam';
import { Dependable, type IDependable } from 'constructs';
import { NodeRole } from '../node-role.js';
import { resourceAndEnclosingStacks, TemplateGraph } from './template-graph.js';

/** The resources that instances need at boot, besides the roles that the group's properties name. */
export interface BootPrerequisites {
  /** The role of instances whose properties name none. */
  readonly defaultRole?: NodeRole;
  readonly constructs?: readonly IDependable[];
  /** The group waits for every rule that names one of these. */
  readonly securityGroupIds?: readonly string[];
}

/**
 * Makes a group's resource depend on its role, the policies that name that role, and its other prerequisites. It leaves
 * out each one that would form a cycle, so it must run during validation. A reference to another top-level stack
 * already orders the two stacks.
 */
export function addGroupDependencies(group: CfnResource, needs: BootPrerequisites): void {
  const graph = new TemplateGraph(group);
  const roles = [...namedRoles(graph, group), ...(needs.defaultRole ? [needs.defaultRole] : [])];
  const parts = new Set(
    [...roles, ...(needs.constructs ?? [])]
      .flatMap((it) => Dependable.of(it).dependencyRoots)
      .flatMap((it) => it.node.findAll()),
  );
  const roleNames = roles.flatMap((it) => Object.values(identifiersOf(it)));
  const isWanted = (it: CfnResource) =>
    parts.has(it) ||
    (it.cfnResourceType.endsWith('Policy') && graph.names(it, roleNames)) ||
    (it.cfnResourceType.startsWith('AWS::EC2::SecurityGroup') &&
      graph.names(it, needs.securityGroupIds ?? []));
  const containers = resourceAndEnclosingStacks(group);
  const existing = new Set(containers.flatMap((it) => graph.predecessors(it)));
  for (const wanted of graph.resources.filter((it) => !existing.has(it) && isWanted(it))) {
    // Resources of different nested stacks are ordered in the innermost template that contains both.
    const earlier = resourceAndEnclosingStacks(wanted).find(({ stack }) =>
      containers.some((it) => it.stack === stack),
    );
    const later = containers.find(({ stack }) => stack === earlier?.stack);
    if (!earlier || !later || existing.has(earlier) || !existsWith(graph, earlier, later)) continue;
    if (!graph.follows(earlier, later)) later.addResourceDependency(earlier);
    else if (wanted.cfnResourceType === 'AWS::IAM::Policy')
      Annotations.of(group).addInfoV2(
        'holdfast:lateGrants',
        `the first instances boot without the grants of ${wanted.node.path}, because that policy depends on their group: move the grants that they need at boot to a separate Policy`,
      );
  }
}

/**
 * Whether a resource exists whenever its dependent does. A dependency on a resource that a condition may omit is an error
 * (cfn-lint, E3005).
 */
function existsWith(graph: TemplateGraph, resource: CfnResource, dependent: CfnResource): boolean {
  const rendered = graph.rendered(resource);
  return (
    rendered !== undefined && [undefined, graph.rendered(dependent)?.Condition].includes(rendered.Condition)
  );
}

/**
 * A role's name and ARN, in a form that any stack can resolve. `roleName` and `roleArn` throw in another account or region
 * (aws-cdk-lib, `Resource.getResourceNameAttribute`). A role from `Role.customizeRoles` has no resource, and a literal name.
 */
function identifiersOf({ role }: NodeRole): { readonly name: string; readonly arn: string } {
  const resource = role.node.defaultChild;
  return resource instanceof CfnRole
    ? { name: resource.ref, arn: resource.attrArn }
    : { name: role.roleName, arn: role.roleArn };
}

const ROLE_CARRIERS = ['AWS::EC2::LaunchTemplate', 'AWS::IAM::InstanceProfile'];

/** The roles that a group names, directly or through a launch template or an instance profile. */
function namedRoles(graph: TemplateGraph, group: CfnResource): readonly NodeRole[] {
  const sources = new Set([group]);
  for (const source of sources)
    for (const next of graph.references(source))
      if (ROLE_CARRIERS.includes(next.cfnResourceType)) sources.add(next);
  return group.node.root.node
    .findAll()
    .filter((it) => it instanceof NodeRole)
    .filter((nodes) =>
      [...sources].some((it) =>
        graph.names(it, [nodes.instanceProfileArn, nodes.instanceProfileName, identifiersOf(nodes).name]),
      ),
    );
}
