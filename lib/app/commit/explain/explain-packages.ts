import { isJsonObject, type Json } from '../../../core/base/json.js';
import type { Revision } from '../../../core/spec/group-spec.js';

/**
 * Warns when a commit removes items from the `Packages` of a `postgres` group. The rollout would not notice the damage, because no
 * health check runs a query that needs them.
 */
export const removedPackageWarnings = (
  before: Revision | undefined,
  revision: Revision,
): readonly string[] => {
  const remaining = packagesOf(revision);
  const removed = [...new Set(before && packagesOf(before))].filter((name) => !remaining.includes(name));
  if (removed.length === 0) return [];
  return [
    `Packages no longer has ${removed.join(', ')}. Queries that need a removed package fail on each new member, which is healthy all the same, so the rollout does not stop. First drop the extensions that need it from every database, and remove it from Parameters`,
  ];
};

const packagesOf = ({ spec: { flavor } }: Revision): readonly Json[] =>
  packagesIn({ Plugin: flavor.plugin, Properties: flavor.properties });

const packagesIn = (flavor: Json): readonly Json[] => {
  const { Plugin, Properties } = isJsonObject(flavor) ? flavor : {};
  const { Flavors = Properties, Packages } = isJsonObject(Properties) ? Properties : {};
  if (Plugin === 'postgres') return Array.isArray(Packages) ? Packages : [];
  return Array.isArray(Flavors) ? Flavors.flatMap(packagesIn) : [];
};
