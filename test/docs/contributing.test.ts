import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { flavorRegistry } from '../../lib/flavors/index.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const textsIn = (directory: string, ending: RegExp): string =>
  readdirSync(join(ROOT, directory))
    .filter((name) => ending.test(name))
    .map((name) => read(`${directory}/${name}`))
    .join('\n');

/** Paths as the page names them, from the root; those of the example `a/b` are left out. */
const pathsOf = (page: string): readonly string[] =>
  [
    ...page.matchAll(
      /(?:^|[\s`])((?:lib|test|lambdas|statemachines|docs|examples|schema|\.ci)(?:\/[\w.-]+)*)/gm,
    ),
  ]
    .flatMap(([, path]) => path ?? [])
    .filter((path) => !path.includes('/a/'));

describe('CONTRIBUTING.md', () => {
  it('names only paths that exist', () => {
    const paths = pathsOf(read('CONTRIBUTING.md'));
    expect(paths.length).toBeGreaterThan(30);
    expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('lists every npm script, of which there are at most 23', () => {
    const table = read('CONTRIBUTING.md').split('## Scripts')[1]?.split('\n## ')[0] ?? '';
    const scripts = Object.keys(JSON.parse(read('package.json')).scripts);
    expect(scripts.length).toBeLessThanOrEqual(23);
    expect(scripts.filter((name) => !table.includes(`\`${name}\``))).toEqual([]);
  });

  it('ends each checklist with the command that tests it', () => {
    const checklists = read('CONTRIBUTING.md')
      .split(/^## /m)
      .filter((part) => part.startsWith('To '));
    expect(checklists).toHaveLength(5);
    const without = checklists.filter((part) => !/\nTest it with `np[mx] .+`\.\s*$/.test(part));
    expect(without.map((part) => part.split('\n')[0])).toEqual([]);
  });

  it('fails the check when it names a missing path', () => {
    expect(
      pathsOf('see `lib/no/such.ts`, and lib/core').filter((path) => !existsSync(join(ROOT, path))),
    ).toEqual(['lib/no/such.ts']);
  });
});

describe('every registered flavor', () => {
  const { known } = flavorRegistry();
  const models = [...textsIn('lib/local/models', /\.ts$/).matchAll(/flavors: \[([^\]]*)\]/g)].join();
  const examples = textsIn('examples', /\.(json|ya?ml)$/);
  const contracts = textsIn('test/flavors', /\.test\.ts$/);

  /** EC2 itself says whether they are healthy, or the flavors in them do. */
  const WITHOUT_MODEL = ['vanilla', 'combo'];

  it.each(known)('%s has an example, a run of the contract and a model of its software', (name) => {
    expect(examples).toMatch(new RegExp(`"?Plugin"?: "?(flavor-)?${name}\\b`));
    expect(contracts).toContain(`flavorContract('${name}'`);
    if (!WITHOUT_MODEL.includes(name)) expect(models).toContain(`'${name}'`);
  });
});
