import { createHash } from 'node:crypto';
import { Stack, Token } from 'aws-cdk-lib';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import { Alias, type IFunction, type IVersion } from 'aws-cdk-lib/aws-lambda';
import type { Construct } from 'constructs';
import { ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import { isInstancePluginName, LOCAL_INSTANCE_PLUGINS } from '../core/spec/instance-plugin.js';

/** ARNs by the names of the instance plugins. */
export type PluginArns = Readonly<Record<string, string>>;

/**
 * The ARNs of each instance plugin's two Lambda aliases: `reads` for queries, and `acts` for changes. A plugin refuses to change
 * anything when it is invoked through `reads`.
 */
export type InstancePluginAliases = Readonly<Record<'reads' | 'acts', PluginArns>>;

/** Creates two aliases of each plugin's function. @throws for a name that no group could use, or a qualified ARN. */
export const instancePluginAliases = (
  plane: Construct,
  plugins: Readonly<Record<string, IFunction>> = {},
): InstancePluginAliases => {
  const { stackName } = Stack.of(plane);
  const aliases = (role: keyof InstancePluginAliases): PluginArns =>
    Object.fromEntries(
      Object.entries(plugins).map(([name, it]) => {
        // Control planes and plugin names may share a function, and so need aliases of their own.
        const owner = [Token.isUnresolved(stackName) ? '' : stackName, plane.node.addr, checkedName(name)];
        const aliasName = `holdfast-${createHash('sha256').update(owner.join()).digest('hex').slice(0, 8)}-${role}`;
        const id = `InstancePlugin-${name.replace('/', '.')}-${role}`;
        return [name, new Alias(plane, id, { aliasName, version: versionOf(name, it) }).functionArn];
      }),
    );
  return { reads: aliases('reads'), acts: aliases('acts') };
};

const checkedName = (name: string): string => {
  if (LOCAL_INSTANCE_PLUGINS.includes(name))
    throw new Error(`instancePlugins: "${name}" is the name of a plugin of holdfast up; choose another`);
  if (isInstancePluginName(name)) return name;
  throw new Error(
    `instancePlugins: "${name}" cannot name an instance plugin: use two parts of lowercase letters, digits and "-", as "acme/proxmox"`,
  );
};

const versionOf = (name: string, given: IFunction): IVersion => {
  if ('edgeArn' in given) return given as IVersion;
  if ('version' in given) return given.version as IVersion;
  if (Token.isUnresolved(given.functionArn) || given.functionArn.split(':').length <= 7)
    return given.latestVersion;
  throw new Error(
    `instancePlugins: "${name}" is ${given.functionArn}: import the function without a qualifier, or a version by Version.fromVersionArn`,
  );
};

/** The permission to invoke these aliases, and nothing else of their functions. */
export const instancePluginStatements = (arns: PluginArns): PolicyStatement[] => {
  const resources = Object.values(arns);
  if (resources.length === 0) return [];
  return [new PolicyStatement({ sid: 'InstancePlugins', actions: ['lambda:InvokeFunction'], resources })];
};

export const instancePluginEnvironment = (scope: Construct, arns: PluginArns): Record<string, string> =>
  Object.keys(arns).length === 0
    ? {}
    : { [ENVIRONMENT_VARIABLES.instancePlugins]: Stack.of(scope).toJsonString(arns) };
