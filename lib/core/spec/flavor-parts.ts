import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import type { PluginSpec } from './group-spec.js';

/** Changes a flavor, or each part of a combo. A combo's properties are a list of flavors, in InfraKit's older form under `Flavors`. */
export const mapFlavorParts = (flavor: JsonObject, change: (part: JsonObject) => JsonObject): JsonObject => {
  const { Properties = null } = flavor;
  const each = (list: readonly Json[]) => list.map((it) => (isJsonObject(it) ? change(it) : it));
  if (Array.isArray(Properties)) return { ...flavor, Properties: each(Properties) };
  const { Flavors } = isJsonObject(Properties) ? Properties : {};
  if (Array.isArray(Flavors))
    return { ...flavor, Properties: { ...Object(Properties), Flavors: each(Flavors) } };
  return change(flavor);
};

/** Returns a flavor as a list of one, or the parts of a combo. */
export const flavorPartsOf = (flavor: PluginSpec): readonly PluginSpec[] => {
  const parts = isJsonObject(flavor.properties) ? flavor.properties.Flavors : flavor.properties;
  if (!Array.isArray(parts)) return [flavor];
  return parts
    .filter(isJsonObject)
    .flatMap(({ Plugin, Properties = null }) =>
      flavorPartsOf({ plugin: String(Plugin), properties: Properties }),
    );
};

/**
 * Returns the flavor whose health check applies to the members. For a `combo` whose other parts only add boot commands, as the
 * `userData` of a `StatefulGroup` does, that is its first part.
 */
export const healthCheckingFlavor = (flavor: PluginSpec): PluginSpec => {
  const parts = isJsonObject(flavor.properties) ? flavor.properties.Flavors : flavor.properties;
  const [first, ...others] = Array.isArray(parts) ? parts : [];
  const onlyBoots = (part: Json) =>
    isJsonObject(part) && part.Plugin === 'vanilla' && Object(part.Properties).HealthCheck === undefined;
  return flavor.plugin === 'combo' && isJsonObject(first) && others.every(onlyBoots)
    ? { plugin: String(first.Plugin), properties: first.Properties ?? null }
    : flavor;
};

/** Reads PostgreSQL's `Version: "17"` as `17`, so that both spellings have the same config hash. */
export const normalizePostgresVersion = (part: JsonObject): JsonObject => {
  const { Plugin, Properties } = part;
  if (Plugin !== 'postgres' || !isJsonObject(Properties)) return part;
  const { Version } = Properties;
  return typeof Version === 'string' && /^\d{1,15}$/.test(Version)
    ? { ...part, Properties: { ...Properties, Version: Number(Version) } }
    : part;
};
