import { Lazy, Stack, Token } from 'aws-cdk-lib';
import type { IInstanceProfile, IRole } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import type { NodeRole } from './node-role.js';
import { unknownPropsCheck } from './unknown-props.js';

/**
 * The limits of a team: the groups that it may commit, and the roles that they may use. They apply to the API, uploads
 * and templates.
 */
export interface Team {
  /**
   * The team's name: letters, digits, `-` and `_`. Grants with the same name must have the same limits.
   * @default derived from its first group
   */
  readonly name?: string;
  /** The IDs of the team's groups, or patterns such as `web-*`. */
  readonly groups: readonly string[];
  /**
   * The roles that the team's documents may name in `IamInstanceProfile`: each a `NodeRole`, its role, or an instance
   * profile. Pass the roles to the control plane too.
   * @default the control plane's own node role
   */
  readonly nodeRoles?: readonly (NodeRole | IRole | IInstanceProfile)[];
  /**
   * The names or patterns of the clusters that the team's groups may form or join.
   * @default the same as `groups`
   */
  readonly clusters?: readonly string[];
  /**
   * The IDs or patterns of the EBS snapshots that the team may use.
   *
   * Only `['snap-*']` allows launch templates, which can name any snapshot.
   * @default none
   */
  readonly snapshots?: readonly string[];
  /**
   * The names of the control plane's `instancePlugins` that the team may use, with any properties.
   * @default none, only EC2
   */
  readonly instancePlugins?: readonly string[];
  /**
   * Allows uploads to `groups/<folder>/` and `proposed/<folder>/` in the config bucket. The team's limits apply to
   * every file there.
   * @default no uploads
   */
  readonly folder?: string;
}

/** Finds the unknown props of `Team`. @internal */
export const checkTeamProps = unknownPropsCheck<Team>({
  name: true,
  groups: true,
  nodeRoles: true,
  clusters: true,
  snapshots: true,
  instancePlugins: true,
  folder: true,
});

interface Limits {
  readonly groups: readonly string[];
  /** Absent if the clusters are named like the groups. */
  readonly clusters?: readonly string[];
  readonly profiles: readonly string[];
  readonly snapshots?: readonly string[];
  readonly instancePlugins?: readonly string[];
  readonly folder?: string;
}

/** The teams of a control plane, as its functions read them. */
export class Teams {
  readonly #byName = new Map<string, Limits>();
  readonly #functions: readonly LambdaFunction[];
  readonly #nodeRole: NodeRole;
  readonly #instancePlugins: readonly string[];

  /** @param functions the functions that commit. */
  constructor(functions: readonly LambdaFunction[], nodeRole: NodeRole, instancePlugins: readonly string[]) {
    this.#instancePlugins = instancePlugins;
    this.#functions = functions;
    this.#nodeRole = nodeRole;
  }

  get names(): readonly string[] {
    return [...this.#byName.keys()];
  }

  /** Puts a team into the functions' environment. @returns its name. */
  add(team: Team): string {
    const name = teamName(team);
    const limits = limitsOf(team, this.#nodeRole);
    checkTeam(name, limits);
    const unknown = team.instancePlugins?.find((plugin) => !this.#instancePlugins.includes(plugin));
    if (unknown !== undefined)
      throw new Error(
        `team "${name}" names the instance plugin "${unknown}": add it to instancePlugins of the control plane`,
      );
    const before = this.#byName.get(name);
    if (before !== undefined && JSON.stringify(before) !== JSON.stringify(limits))
      throw new Error(
        `two teams with different limits are called "${name}": give each a \`name\` of its own`,
      );
    for (const [other, { folder }] of this.#byName)
      if (folder !== undefined && folder === limits.folder && other !== name)
        throw new Error(`folder "${folder}" already belongs to team "${other}": give each team its own`);
    if (this.#byName.size === 0) {
      for (const one of this.#functions) {
        const text = () => Stack.of(one).toJsonString(Object.fromEntries(this.#byName));
        one.addEnvironment(ENVIRONMENT_VARIABLES.teams, Lazy.string({ produce: text }));
      }
    }
    this.#byName.set(name, limits);
    return name;
  }
}

export const teamName = ({ name, groups }: Team): string =>
  name ?? (groups[0] ?? '').replace(/[^A-Za-z0-9]+/g, '-').replace(/^-|-$/g, '');

const limitsOf = (
  { groups, clusters, nodeRoles, snapshots, instancePlugins, folder }: Team,
  own: NodeRole,
): Limits => ({
  groups,
  ...(clusters === undefined ? {} : { clusters }),
  profiles: (nodeRoles ?? [own]).map(profileOf),
  ...(snapshots === undefined ? {} : { snapshots }),
  ...(instancePlugins === undefined ? {} : { instancePlugins }),
  ...(folder === undefined ? {} : { folder }),
});

/** The name of a role's instance profile. For the role of a `NodeRole`, the parent construct has it. */
const profileOf = (given: NodeRole | IRole | IInstanceProfile): string => {
  if ('instanceProfileName' in given) return given.instanceProfileName;
  const around: object = given.node.scope ?? {};
  if ('instanceProfileName' in around && typeof around.instanceProfileName === 'string')
    return around.instanceProfileName;
  throw new Error(
    `the instance profile of role ${given.node.path} is not known: give the profile, or create the role with NodeRole`,
  );
};

/** Validates a team. Its name must fit into a Lambda alias of 128 characters (Lambda API Reference, CreateAlias, `Name`). */
const checkTeam = (
  name: string,
  { groups, clusters = [], profiles, snapshots = [], folder }: Limits,
): void => {
  if (groups.length === 0) throw new Error(`team "${name}" has no groups: name at least one, or a pattern`);
  if (!/^[A-Za-z0-9][A-Za-z0-9_-]{0,99}$/.test(name))
    throw new Error(
      `"${name}" cannot name a team: give a \`name\` of up to 100 letters, digits, "-" and "_"`,
    );
  if (profiles.length === 0)
    throw new Error(`team "${name}" has no nodeRoles: name at least one, or leave them out`);
  for (const pattern of [...groups, ...clusters])
    if (Token.isUnresolved(pattern) || !/^[A-Za-z0-9._*?-]{1,128}$/.test(pattern))
      throw new Error(
        `"${pattern}" of team "${name}" names no group: use letters, digits, ".", "_" and "-", and "*" or "?" for any`,
      );
  for (const pattern of snapshots)
    if (!/^snap-[0-9a-f*?]{1,17}$/.test(pattern))
      throw new Error(
        `"${pattern}" of team "${name}" names no snapshot: write an ID such as "snap-0abc", or a pattern`,
      );
  if (folder !== undefined && !/^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/.test(folder))
    throw new Error(
      `"${folder}" cannot be the folder of team "${name}": use letters, digits, ".", "_" and "-"`,
    );
};
