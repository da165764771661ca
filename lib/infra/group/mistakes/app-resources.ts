import { CfnResource, Stack, Stage, Token } from 'aws-cdk-lib';
import { CfnRole, type IRole } from 'aws-cdk-lib/aws-iam';
import type { Construct } from 'constructs';
import { matchesIdPattern } from '../../../core/base/id-pattern.js';
import { TemplateGraph } from '../template-graph.js';

interface Statement {
  readonly Sid?: unknown;
  readonly Action?: unknown;
  readonly Resource?: unknown;
}

/** An ingress rule, as CloudFormation will read it. */
export interface IngressRule {
  readonly protocol: unknown;
  readonly ports: readonly [from: unknown, to: unknown];
  /** Whether the source is an address range, a prefix list, or one of the security groups that were asked for. */
  readonly mayAdmitMembers: boolean;
}

export interface AppTargetGroup {
  readonly path: string;
  readonly properties: Readonly<Record<string, unknown>>;
}

/** The policies and rules of all stacks of a stage, since another stack can add both. Use it during validation. */
export class AppResources {
  readonly #scope: Construct;
  readonly #stack: Stack;
  readonly #graph: TemplateGraph;

  constructor(scope: Construct) {
    this.#scope = Stage.of(scope) ?? scope.node.root;
    this.#stack = Stack.of(scope);
    this.#graph = new TemplateGraph(scope);
  }

  /**
   * Whether two values certainly differ. A literal and a token may have the same value. Tokens that resolve differently are taken
   * to differ.
   */
  differ(one: string, other: string): boolean {
    const [first, second] = [one, other].map((it) => JSON.stringify(this.#stack.resolve(it)));
    return first !== second && Token.isUnresolved(one) === Token.isUnresolved(other);
  }

  /** Whether the role has a managed policy, which may allow anything. */
  hasManagedPolicy(role: IRole): boolean {
    const own = role.node.defaultChild;
    return (
      own instanceof CfnRole && Object(this.#graph.rendered(own)?.Properties).ManagedPolicyArns !== undefined
    );
  }

  /** The statements for an action in the role's own policies, and in each policy that names the role. */
  statements(role: IRole | undefined, action: string): readonly Statement[] {
    const own = role?.node.defaultChild;
    if (!(own instanceof CfnRole)) return [];
    const others = this.#ofType(/Policy$|^AWS::KMS::Key$/).filter((it) =>
      this.#graph.names(it, [own.ref, own.attrArn]),
    );
    return [own, ...others]
      .flatMap((it) => statementsIn(this.#graph.rendered(it)?.Properties))
      .filter(({ Action }) => [Action].flat().some((it) => matchesIdPattern(String(it), action)));
  }

  /** The ingress rules of these security groups; `undefined` if one is not defined in the app. */
  ingress(securityGroupIds: readonly string[]): readonly IngressRule[] | undefined {
    const isOurs = (resource: CfnResource, value: unknown) =>
      securityGroupIds.some((id) => JSON.stringify(resource.stack.resolve(id)) === JSON.stringify(value));
    const rulesOf = (resource: CfnResource, rules: unknown): readonly IngressRule[] =>
      [rules ?? []]
        .flat()
        .map(Object)
        .map((it) => ({
          protocol: it.IpProtocol,
          ports: [it.FromPort, it.ToPort],
          mayAdmitMembers:
            it.SourceSecurityGroupId === undefined || isOurs(resource, it.SourceSecurityGroupId),
        }));
    const propertiesOf = (resource: CfnResource) => Object(this.#graph.rendered(resource)?.Properties);
    const groups = this.#ofType(/^AWS::EC2::SecurityGroup$/).filter((it) =>
      securityGroupIds.includes(Object(it).attrGroupId),
    );
    if (groups.length < securityGroupIds.length) return undefined;
    return [
      ...groups.flatMap((it) => rulesOf(it, propertiesOf(it).SecurityGroupIngress)),
      ...this.#ofType(/^AWS::EC2::SecurityGroupIngress$/)
        .filter((it) => isOurs(it, propertiesOf(it).GroupId))
        .flatMap((it) => rulesOf(it, propertiesOf(it))),
    ];
  }

  /** The paths and properties of these target groups, as far as the app defines them. */
  targetGroups(arns: readonly unknown[]): readonly AppTargetGroup[] {
    return this.#ofType(/^AWS::ElasticLoadBalancingV2::TargetGroup$/)
      .filter((it) => arns.includes(it.ref))
      .map((it) => ({
        path: it.node.path.replace(/\/Resource$/, ''),
        properties: Object(this.#graph.rendered(it)?.Properties),
      }));
  }

  #ofType(type: RegExp): readonly CfnResource[] {
    return this.#scope.node
      .findAll()
      .filter(CfnResource.isCfnResource)
      .filter((it) => type.test(it.cfnResourceType));
  }
}

const statementsIn = (value: unknown): readonly Statement[] => {
  if (typeof value !== 'object' || value === null) return [];
  return 'Effect' in value && value.Effect === 'Allow'
    ? [Object(value)]
    : Object.values(value).flatMap(statementsIn);
};
