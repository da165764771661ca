import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { neededAlias } from '../../lib/app/api-access.js';
import { type ApiMethod, RPC_CODES } from '../../lib/app/api-types.js';
import { API_PARAMS, apiMethodNames } from '../../lib/config/requests/api-params.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { EVENT_NAMES } from '../../lib/core/group/group-event.js';
import { anchorsOf } from '../docs/markdown.js';
import { type Synthesized, synthesizedWith } from '../support/synthesized.js';
import { codeSpans, documentedMethods, lacking, sections, tableRows, undocumented } from './documented.js';
import { CODE, ROOT, sourceFiles } from './source-files.js';

const page = (name: string): string => readFileSync(join(ROOT, 'docs/reference', name), 'utf8');
const section = (name: string, heading: string): string => sections(page(name), 2).get(heading) ?? '';
const firstCells = (markdown: string): readonly string[] =>
  tableRows(markdown).flatMap(([first = '']) => codeSpans(first));

describe('the documents', () => {
  const methods = documentedMethods(page('api.md'));

  it('explain every event, and no other', () => {
    expect(undocumented(EVENT_NAMES, firstCells(section('monitoring.md', 'Events')))).toEqual([]);
  });

  it('explain every method of the API, and no other', () => {
    const documented = [...methods.keys()];
    expect(undocumented(apiMethodNames, documented)).toEqual([]);
  });

  it.each(Object.entries(API_PARAMS))('explain the parameters and errors of %s', (method, schema) => {
    const { parameters, shared } = methods.get(method) ?? expect.fail('no row');
    const known = Object.keys(schema.shape);
    expect(lacking(method, `${parameters}\n${shared}`, known, RPC_CODES)).toEqual([]);
    expect(known).toEqual(expect.arrayContaining(codeSpans(parameters).flatMap((it) => it.split(', '))));
  });

  it.each(apiMethodNames)('name the alias that %s needs', (method) => {
    expect(methods.get(method)?.alias).toBe(neededAlias(method as ApiMethod, {}));
  });

  it('list every error code with its actual value', () => {
    const rows = tableRows(section('api.md', 'Error codes')).slice(1);
    expect(rows.map(([name = '', code]) => [codeSpans(name)[0], Number(code)])).toEqual(
      Object.entries(RPC_CODES),
    );
  });

  it('explain every environment variable that the stack does not set itself', () => {
    const used = sourceFiles(['lib', 'lambdas', 'bin', 'bench', 'test'], CODE).flatMap(({ text }) =>
      [...text.matchAll(/\bHOLDFAST_[A-Z][A-Z_]*[A-Z]\b/g)].map(([name]) => name),
    );
    const ours = ['docs/reference/options.md', 'test/README.md']
      .map((path) => sections(readFileSync(join(ROOT, path), 'utf8'), 2).get('Environment variables') ?? '')
      .flatMap(firstCells)
      .filter((name) => name.startsWith('HOLDFAST_'));
    const internal = new Set<string>(Object.values(ENVIRONMENT_VARIABLES));
    const isPublic = (name: string) => !internal.has(name);
    expect(undocumented([...new Set(used)].filter(isPublic), ours.filter(isPublic))).toEqual([]);
  });
});

describe('docs/reference/monitoring.md#alarms', () => {
  let stack: Synthesized;
  beforeAll(() => {
    stack = synthesizedWith({ chatTopic: true });
  });

  it('has a runbook for every alarm of the template, and for no other', () => {
    const alarms = Object.entries(stack.template.Resources).flatMap(([id, { Type }]) =>
      Type === 'AWS::CloudWatch::Alarm' ? [id] : [],
    );
    const names = alarms.flatMap((id) => /^ControlPlaneAlarms(\w+)[0-9A-F]{8}$/.exec(id)?.[1] ?? []);
    expect(names).toHaveLength(alarms.length);
    const documented = firstCells(section('monitoring.md', 'Alarms')).filter((name) => /^[A-Z]/.test(name));
    expect(undocumented(names, documented)).toEqual([]);
  });

  it("ends each alarm's description with the runbook that has the alarm's name as its heading", () => {
    for (const { AlarmName = '', AlarmDescription = '' } of stack.alarms()) {
      const name = /^ControlPlaneAlarms(\w+)[0-9A-F]{8}$/.exec(AlarmName)?.[1] ?? AlarmName;
      expect(AlarmDescription.split('Runbook: ')[1]).toBe(`docs/reference/runbooks.md#${name.toLowerCase()}`);
      const heading = new RegExp(`^###? ${name}$`, 'm');
      const runbook = page('runbooks.md')
        .split(/^(?=## )/m)
        .find((part) => heading.test(part));
      const [anchor] = anchorsOf(runbook ?? expect.fail(`${name} has no runbook`));
      const row = tableRows(section('monitoring.md', 'Alarms')).find(([first = '']) =>
        codeSpans(first).includes(name),
      );
      expect(row?.[0], name).toContain(`](runbooks.md#${anchor})`);
    }
  });
});

describe('the documentation check', () => {
  it('reports missing and extra entries', () => {
    expect(undocumented(['a', 'b'], ['b', 'c'])).toEqual([
      'a is not documented',
      'c is documented and not there',
    ]);
  });

  it.each([
    ['no errors', 'Takes `ID`.', 'Group.X says nothing of its errors'],
    ['no parameter', 'Errors: `NotFound`', 'Group.X does not explain ID'],
    ['a part of a word', 'Takes `IDs`.\n\nErrors: `NotFound`', 'Group.X does not explain ID'],
    ['an unknown error', 'Takes `ID`.\n\nErrors: `Odd`', 'Group.X names Odd, which has no code'],
    ['an empty list', 'Takes `ID`.\n\nErrors: several', 'Group.X names no error'],
  ])('flags a method with %s', (_, text, problem) => {
    expect(lacking('Group.X', text, ['ID'], { NotFound: -32002 })).toEqual([problem]);
  });

  it('reads sections up to the next heading of the same or a higher level', () => {
    const text = '# A\n\n## B\nx\n\n### `C`\ny\n\n## D\nz\n';
    expect([...sections(text, 3)]).toEqual([['C', 'y\n\n']]);
    expect([...sections(text, 2).keys()]).toEqual(['B', 'D']);
  });
});
