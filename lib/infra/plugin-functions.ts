import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { isFlavorPluginName } from '../flavors/plugin/name.js';
import type { SharedResources } from './foundation.js';

/**
 * Returns the ARNs of the flavor plugins' functions, by flavor name.
 * @throws for a name that no group could use.
 */
export const flavorPluginArns = (
  plugins: Readonly<Record<string, IFunction>> = {},
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(plugins).map(([name, it]) => {
      if (isFlavorPluginName(name)) return [name, it.functionArn];
      throw new Error(
        `plugins: "${name}" cannot name a flavor: use two parts of lowercase letters, digits and "-", as "acme/redis"; the first names the owner, and must not be a reserved name`,
      );
    }),
  );

/** Allows invoking exactly these ARNs. A permission for a function does not cover its aliases. */
export const flavorPluginStatements = ({
  pluginFunctions: functions,
}: SharedResources): PolicyStatement[] => {
  const arns = [...new Set(Object.values(functions))];
  if (arns.length === 0) return [];
  return [new PolicyStatement({ sid: 'FlavorPlugins', actions: ['lambda:InvokeFunction'], resources: arns })];
};
