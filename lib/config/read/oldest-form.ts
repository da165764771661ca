import { isJsonObject, type Json } from '../../core/base/json.js';

/**
 * Translates InfraKit's oldest config format, which has `IPs` and `type` in the flavor and no `Allocation`, to `LogicalIDs` and
 * `Type`. Other input is returned unchanged. The config hash is computed after the translation, so rewriting a document in the new
 * format, or adding an address, replaces no instance.
 */
export const translateOldestFormat = (properties: Json): Json => {
  if (!isJsonObject(properties) || properties.Allocation !== undefined) return properties;
  const { Flavor } = properties;
  if (!isJsonObject(Flavor) || !isJsonObject(Flavor.Properties)) return properties;
  const { IPs, type, ...rest } = Flavor.Properties;
  if (IPs === undefined) return properties;
  const named = type === undefined ? rest : { ...rest, Type: type };
  return {
    ...properties,
    Allocation: { LogicalIDs: IPs },
    Flavor: { ...Flavor, Properties: named },
  };
};

/** Maps a path in the translated form back to the source. */
export const pathAsWritten = (
  path: readonly (string | number)[],
  properties: Json,
): readonly (string | number)[] => {
  if (translateOldestFormat(properties) === properties) return path;
  const [first, second, third, ...rest] = path;
  if (first === 'Allocation')
    return ['Flavor', 'Properties', 'IPs', ...(third === undefined ? [] : [third, ...rest])];
  if (first === 'Flavor' && second === 'Properties' && third === 'Type')
    return [first, second, 'type', ...rest];
  return path;
};
