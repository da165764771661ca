import type { JsonObject } from '../../core/base/json.js';
import { type FlavorSchema, groupJsonSchema, rawJsonSchema } from '../document-schema.js';
import { effectOfFieldChange, type FieldEffect } from './field-effects.js';
import { type SchemaLeaf, schemaLeavesOf } from './leaf-keys.js';
import { limitsMarkdownTable } from './limit-table.js';
import { schemaTypeText } from './schema-types.js';
import { defaultValueText } from './schema-words.js';

const OF_INSTANCE = 'Instance.Properties';
const REQUEST = `${OF_INSTANCE}.RunInstancesInput`;
const REQUIREMENTS = `${OF_INSTANCE}.InstanceRequirements`;
const OF_FLAVOR = 'Flavor.Properties';

/** EC2's fields that Holdfast treats differently in a way that their schema does not show. */
const OWN_MEANING = /(?:\.UserData|ArchitectureTypes|OverLowestPrice|\.SubnetId|\.InstanceType)$/;

const code = (text: string): string => `\`${text}\``;

const EFFECT_NOTES: Readonly<Record<FieldEffect, string>> = {
  never: 'Replaces no instance',
  'replaces instances': 'Replaces instances',
  'replaces that instance': 'Replaces that instance',
};

/**
 * Returns a note for a key that is an exception to the reference page's rule: changing a key of `Instance` or `Flavor` replaces
 * instances, and changing any other does not.
 */
const effectNote = (path: string): string => {
  const usual = /^(?:Instance|Flavor)\./.test(path) ? 'replaces instances' : 'never';
  const effect = effectOfFieldChange(path) ?? usual;
  return effect === usual ? '' : `. *${EFFECT_NOTES[effect]}*`;
};

const defaultCell = ({ path, schema, required, within }: SchemaLeaf): string => {
  const words = defaultValueText(path, schema, required, code);
  return words === 'required' && within !== undefined ? `required in ${code(within)}` : words;
};

const cellsOf = (leaf: SchemaLeaf): string =>
  [
    defaultCell(leaf),
    schemaTypeText(leaf.schema),
    `${String(leaf.schema.description ?? '')}${effectNote(leaf.path)}`,
  ]
    .map((cell) => cell.replaceAll('|', '\\|'))
    .join(' | ');

/** Renders a Markdown table of keys. Keys with the same default, type and description share a row. */
const table = (leaves: readonly SchemaLeaf[], prefix = ''): string => {
  const names = new Map<string, readonly string[]>();
  for (const leaf of leaves.filter((it) => it === leaves.find(({ path }) => path === it.path)))
    names.set(cellsOf(leaf), [...(names.get(cellsOf(leaf)) ?? []), code(leaf.path.slice(prefix.length))]);
  const rows = [...names].map(([cells, keys]) => `| ${keys.join(', ')} | ${cells} |`);
  return ['| Key | Default | Type | Description |', '|---|---|---|---|', ...rows].join('\n');
};

/** Renders the table of a flavor's keys. If an earlier flavor has the same description for a key, the row refers to that flavor. */
const ofFlavor = (flavor: FlavorSchema, earlier: readonly FlavorSchema[]): string => {
  const keysOf = ({ properties }: FlavorSchema) => schemaLeavesOf(rawJsonSchema(properties), OF_FLAVOR);
  const known = earlier.flatMap((other) => keysOf(other).map((leaf) => ({ ...leaf, name: other.names[0] })));
  const leaves = keysOf(flavor).map((leaf) => {
    const first = known.find(
      ({ path, schema }) => path === leaf.path && schema.description === leaf.schema.description,
    );
    return first ? { ...leaf, schema: { ...leaf.schema, description: `As for ${first.name}` } } : leaf;
  });
  return table(leaves, `${OF_FLAVOR}.`);
};

const differsFromEc2 = ({ path, schema }: SchemaLeaf): boolean =>
  OWN_MEANING.test(path) ||
  (path.startsWith(REQUEST) && (schema.default ?? schema.absent ?? schema.const) !== undefined);

/** Renders the table of EC2's fields. EC2 documents its own structures, so a field gets a row only where Holdfast differs. */
const ofEc2 = (leaves: readonly SchemaLeaf[], prefix: string): string => {
  const others = leaves
    .filter((leaf) => !differsFromEc2(leaf))
    .map(({ path }) => code(path.slice(prefix.length).split('.')[0] ?? ''));
  return `${table(leaves.filter(differsFromEc2), prefix)}\n\nOtherwise as in EC2: ${[...new Set(others)].join(', ')}.`;
};

/** The generated tables of config.md, by the names of their markers. */
export const keyReferenceTables = (flavors: readonly FlavorSchema[]): ReadonlyMap<string, string> => {
  const schema = groupJsonSchema(flavors);
  const leaves = schemaLeavesOf(schema);
  const under = (path: string) => leaves.filter((leaf) => leaf.path.startsWith(`${path}.`));
  const outside = (parts: readonly string[], among = leaves) =>
    among.filter(({ path }) => !parts.some((part) => path.startsWith(`${part}.`)));
  return new Map([
    [
      'group',
      table(
        outside(['Updating', 'Scaling', OF_INSTANCE, OF_FLAVOR]).map((leaf) => ofAnyFlavor(leaf, flavors)),
      ),
    ],
    ['limits', limitsMarkdownTable(outside([REQUEST, OF_FLAVOR]))],
    ['updating', table(under('Updating'))],
    ['scaling', table(under('Scaling'))],
    ['instance', table(outside([REQUEST, REQUIREMENTS], under(OF_INSTANCE)), `${OF_INSTANCE}.`)],
    ['request', ofEc2(under(REQUEST), `${REQUEST}.`)],
    ['requirements', ofEc2(under(REQUIREMENTS), `${REQUIREMENTS}.`)],
    ...flavors.map((flavor, index): [string, string] => [
      flavor.names[0],
      ofFlavor(flavor, flavors.slice(0, index)),
    ]),
  ]);
};

/** Describes `Flavor.Plugin` and `Flavor.Properties` once for all flavors. */
const ofAnyFlavor = (leaf: SchemaLeaf, flavors: readonly FlavorSchema[]): SchemaLeaf => {
  const said: Readonly<Record<string, JsonObject>> = {
    'Flavor.Plugin': { enum: flavors.map(({ names }) => names[0]), description: 'The flavor' },
    [OF_FLAVOR]: {
      shape: 'object or list',
      absent: 'depends on the flavor',
      description: "The flavor's properties",
    },
  };
  return { ...leaf, schema: said[leaf.path] ?? leaf.schema };
};

const PLACE = /^<!-- keys of ([^\s]+) -->\n[\s\S]{0,100000}?^<!-- end of keys -->$/gm;

/** Regenerates each table between its markers, and keeps the surrounding text. */
export const replaceReferenceTablesInPage = (page: string, tables: ReadonlyMap<string, string>): string =>
  page.replace(PLACE, (_, name: string) => {
    const written = tables.get(name);
    if (written === undefined)
      throw new Error(`no keys of "${name}"; known: ${[...tables.keys()].join(', ')}`);
    return `<!-- keys of ${name} -->\n\n${written}\n\n<!-- end of keys -->`;
  });
