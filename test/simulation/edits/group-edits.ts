import { groupJsonSchema, rawJsonSchema } from '../../../lib/config/document-schema.js';
import { isJsonObject, type Json, type JsonObject } from '../../../lib/core/base/json.js';
import { flavorSchemas } from '../../../lib/flavors/index.js';
import { type Edit, mapEdits, schemaEdits, smallestValue, withKey } from './schema-edits.js';
import { otherAddress } from './values.js';

const objectOf = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

const withPath = (
  object: Json | undefined,
  [name = '', ...rest]: readonly string[],
  value: Json,
): JsonObject =>
  withKey(object, name, rest.length === 0 ? value : withPath(objectOf(object)[name], rest, value));

const whole = groupJsonSchema(flavorSchemas);
/** The schema of a group's `Properties`. The keys of `Flavor` depend on its plugin. */
export const GROUP_SCHEMA = withKey(whole, 'properties', withKey(whole.properties, 'Flavor', undefined));

/** A combo has no keys of its own. */
export const FLAVORS = flavorSchemas
  .filter(({ names: [name] }) => name !== 'combo')
  .map(({ names, properties }) => ({ names, key: `flavor:${names[0]}`, schema: rawJsonSchema(properties) }));

/** Edits each key of a flavor, or of each part of a combo, and exchanges the flavor for every other. */
const flavorEdits = (flavor: JsonObject): readonly Edit[] => {
  const { Plugin, Properties } = flavor;
  const exchanges = FLAVORS.map(({ names: [name], key, schema }) => ({
    key: 'Flavor',
    does: `set to ${name}`,
    value: { Plugin: name, Properties: smallestValue(schema, key) ?? {} },
  }));
  const own = FLAVORS.find(({ names }) => names.some((name) => name === Plugin));
  const parts: readonly Json[] = own
    ? []
    : Array.isArray(Properties)
      ? Properties
      : Object(Properties).Flavors;
  const inner = own
    ? schemaEdits(own.schema, Properties, own.key)
    : parts.flatMap((part, at) => [
        { key: 'flavor:combo', does: `remove part ${at}`, value: parts.toSpliced(at, 1) },
        ...mapEdits(flavorEdits(objectOf(part)), (it) => parts.with(at, it)),
      ]);
  return [...exchanges, ...mapEdits(inner, (it) => withKey(flavor, 'Properties', it))];
};

/** Edits of names and nestings, which no schema describes. */
const shapeEdits = (properties: JsonObject): readonly Edit[] => {
  const set = (key: string, does: string, value: Json) => ({
    key,
    does,
    value: withPath(properties, key.split('.'), value),
  });
  const ids: readonly string[] = Object(properties.Allocation).LogicalIDs ?? [];
  const volumes = objectOf(Object(properties.Instance).Properties?.Volumes);
  const [IDS, VOLUMES] = ['Allocation.LogicalIDs', 'Instance.Properties.Volumes'];
  return [
    set(IDS, 'exchange all', ids.map(otherAddress)),
    set(
      IDS,
      'exchange two',
      ids.map((id, at) => (at < 2 ? otherAddress(id) : id)),
    ),
    set(IDS, 'keep one', ids.slice(0, 1)),
    set('Allocation', 'count the members', { Size: ids.length }),
    ...Object.entries(volumes).flatMap(([name, volume]) => {
      const mount = String(objectOf(volume).Mount);
      const at = (Mount: string) => withKey(volume, 'Mount', Mount);
      return [
        set(VOLUMES, `rename ${name}`, { ...withKey(volumes, name, undefined), other: volume }),
        set(VOLUMES, `add one inside ${name}`, { ...volumes, inner: at(`${mount}/member`) }),
        set(VOLUMES, `add one around ${name}`, { ...volumes, outer: at(mount.replace(/\/[^/]*$/, '')) }),
        set(VOLUMES, `add one beside ${name}`, { ...volumes, other: at('/srv/other') }),
      ];
    }),
  ];
};

/** Every single edit of a group's `Properties`, each result once. */
export const groupEdits = (properties: JsonObject): readonly Edit[] => {
  const seen = new Set([JSON.stringify(sorted(properties))]);
  return [
    ...mapEdits(schemaEdits(GROUP_SCHEMA, properties, ''), objectOf),
    ...mapEdits(flavorEdits(objectOf(properties.Flavor)), (it) => withKey(properties, 'Flavor', it)),
    ...shapeEdits(properties),
  ].filter(({ value }) => {
    const text = JSON.stringify(sorted(value));
    return !seen.has(text) && seen.add(text);
  });
};

const sorted = (value: Json | undefined): unknown =>
  isJsonObject(value)
    ? Object.entries(value)
        .map(([key, it]) => [key, sorted(it)])
        .sort()
    : value;
