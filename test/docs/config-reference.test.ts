import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { groupLeafKeys } from '../../lib/config/document-schema.js';
import { effectOfFieldChange } from '../../lib/config/reference/field-effects.js';
import {
  keyReferenceTables,
  replaceReferenceTablesInPage,
} from '../../lib/config/reference/schema-tables.js';
import { schemaTypeText } from '../../lib/config/reference/schema-types.js';
import { flavorSchemas } from '../../lib/flavors/index.js';
import { codeSpans, sections, tableRows } from '../architecture/documented.js';

const page = readFileSync(new URL('../../docs/reference/config.md', import.meta.url), 'utf8');
const tables = keyReferenceTables(flavorSchemas);

describe('docs/reference/config.md', () => {
  it('matches the schema; run `npm run docs` to write it', () => {
    expect(replaceReferenceTablesInPage(page, tables)).toBe(page);
  });

  it("has a marker for every key table except combo's, whose properties are a list of flavors", () => {
    const places = [...page.matchAll(/^<!-- keys of (\S+) -->$/gm)].map(([, name]) => name);
    expect(places.sort()).toEqual([...tables.keys()].filter((name) => name !== 'combo').sort());
  });

  const keys = groupLeafKeys(flavorSchemas);
  const OF_EC2 = /^Instance\.Properties\.(RunInstancesInput|InstanceRequirements)\.(\w+)/;

  it('explains every key of our own, and whether a change of it replaces instances', () => {
    const NOTES: Readonly<Record<string, string>> = {
      'Replaces no instance': 'never',
      'Replaces instances': 'replaces instances',
      'Replaces that instance': 'replaces that instance',
    };
    const effects = Object.entries({
      'Properties of a group': '',
      Instance: 'Instance.Properties.',
      Flavors: 'Flavor.Properties.',
    }).flatMap(([heading, prefix]) =>
      tableRows(sections(page, 2).get(heading) ?? '').flatMap((cells) => {
        const note = NOTES[/\*([\w ]+)\*$/.exec(cells.at(-1) ?? '')?.[1] ?? ''];
        return codeSpans(cells[0] ?? '')
          .map((name) => `${prefix}${name}`)
          .map((key) => [key, note ?? (/^(?:Instance|Flavor)\./.test(key) ? 'replaces instances' : 'never')]);
      }),
    );
    const own = keys.filter((key) => !OF_EC2.test(key));
    expect(Object.fromEntries(effects)).toMatchObject(
      Object.fromEntries(own.map((key) => [key, effectOfFieldChange(key)])),
    );
  });

  it("names every accepted field of EC2's structures", () => {
    const fields = keys.map((key) => OF_EC2.exec(key)).filter((match) => match !== null);
    expect(fields.length).toBeGreaterThan(50);
    for (const [, structure = '', field] of fields)
      expect(sections(page, 3).get(structure)).toMatch(new RegExp(`\`${field}[.\`]`));
  });

  it('refuses a marker for an unknown table', () => {
    expect(() =>
      replaceReferenceTablesInPage('<!-- keys of none -->\n<!-- end of keys -->\n', tables),
    ).toThrow(/no keys of "none"; known: group, limits, updating/);
  });
});

describe('schemaTypeText', () => {
  it.each([
    [{ type: 'integer', minimum: 1, maximum: 1000 }, '1 to 1,000'],
    [{ type: 'integer', exclusiveMinimum: 0, maximum: Number.MAX_SAFE_INTEGER }, '1 or more'],
    [{ type: 'array', items: { type: 'string' }, maxItems: 20 }, 'list of strings, at most 20'],
    [{ type: 'object', additionalProperties: { type: 'string' } }, 'map of strings'],
    [{ anyOf: [{ const: 'drain' }, { type: 'null' }] }, '`drain`'],
    [{ type: 'string', shape: 'duration' }, 'duration'],
  ])('describes %j as %s', (schema, words) => {
    expect(schemaTypeText(schema)).toBe(words);
  });
});
