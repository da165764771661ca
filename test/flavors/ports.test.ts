import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ENCRYPTION_STEPS } from '../../lib/core/spec/encryption.js';
import { DATA_FOLDERS } from '../../lib/flavors/data-folders.js';
import { FLAVOR_PORTS, flavorPortsOf } from '../../lib/flavors/ports.js';
import { codeSpans, sections, tableRows } from '../architecture/documented.js';
import { ROOT } from '../architecture/source-files.js';

const numbersIn = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).map(Number);

describe('the table of ports in docs/reference/flavors.md', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/flavors.md'), 'utf8');
  const rows = tableRows(sections(page, 2).get('Ports') ?? '');
  const rowsOf = (flavor: string) => rows.filter(([name]) => name === `\`${flavor}\``);

  it.each(Object.keys(FLAVOR_PORTS))('has the ports of %s for each value of Encryption', (flavor) => {
    for (const step of ENCRYPTION_STEPS) {
      const documented = rowsOf(flavor)
        .filter(([, steps = '']) => steps === 'any' || codeSpans(steps).includes(step))
        .map(([, , clients = '', members = '']) => ({
          clients: numbersIn(clients),
          members: numbersIn(members),
        }));
      expect(documented, step).toEqual([flavorPortsOf(flavor, step)]);
    }
  });

  it.each(Object.entries(DATA_FOLDERS))('has the data folder of %s', (flavor, folder) => {
    expect(new Set(rowsOf(flavor).map((row) => row.at(-1)))).toEqual(new Set([`\`${folder}\``]));
  });
});

describe('flavorPortsOf', () => {
  it.each(Object.entries(FLAVOR_PORTS))('lists every port that the scripts of %s name', (flavor, ports) => {
    const folder = join(ROOT, 'lib/flavors', flavor);
    const named = readdirSync(folder)
      .filter((file) => file.endsWith('.sh'))
      .flatMap((file) => [...readFileSync(join(folder, file), 'utf8').matchAll(/(?::|ort ?= ?:?)(\d{4})\b/g)])
      .map(([, port]) => Number(port));
    expect(named).not.toEqual([]);
    expect(ports.preferred.members).toEqual(expect.arrayContaining(named));
  });

  it('knows no ports for software that the user brings', () => {
    expect(['cluster', 'vanilla', 'constructor'].map((it) => flavorPortsOf(it))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });
});
