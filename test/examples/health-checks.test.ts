import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseDocument } from '../../lib/config/parse-document.js';
import { flavorRegistry } from '../../lib/flavors/index.js';

const FOLDER = new URL('../../examples/', import.meta.url);

/** Without a check, a pet whose boot script has failed counts as healthy. Every other flavor that keeps volumes has its own. */
it('gives every vanilla group with volumes in the examples a HealthCheck', () => {
  const groups = ['', 'tasks/'].flatMap((below) =>
    readdirSync(new URL(below, FOLDER))
      .filter((file) => /\.(?:json|yaml)$/.test(file))
      .flatMap((file) => {
        const text = readFileSync(new URL(below + file, FOLDER), 'utf8');
        if (!text.includes('Volumes')) return [];
        const parsed = parseDocument(text, { file, flavors: flavorRegistry() });
        return parsed.ok ? parsed.groups : expect.fail(`${file} is not valid`);
      }),
  );
  const pets = groups.filter(({ properties }) => {
    const { Instance, Flavor } = Object(properties);
    return Instance.Properties.Volumes !== undefined && Flavor.Plugin === 'vanilla';
  });
  expect(pets.map(({ id }) => id)).toContain('builds');
  const unchecked = pets.filter(({ properties }) => !Object(properties).Flavor.Properties?.HealthCheck);
  expect(unchecked.map(({ id }) => id)).toEqual([]);
});
