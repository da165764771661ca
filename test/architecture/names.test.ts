import { expect, it } from 'vitest';
import { CODE, sourceFiles } from './source-files.js';

const MAX_PASS_STATE_FIELDS = 48;
const PREDICATE = /^(export )?(?:const|(?:async )?function) ((?:is|has|may|was|can|are)[A-Z]\w*)/gm;

it('gives the name of an exported predicate one meaning in lib/core and lib/app', () => {
  const predicates = sourceFiles(['lib/core', 'lib/app'], CODE).flatMap(({ path, text }) =>
    [...text.matchAll(PREDICATE)].map(([, exported, name]) => ({ path, name, exported })),
  );
  expect(predicates.length).toBeGreaterThan(300);
  const clashes = predicates.filter((one) =>
    predicates.some((other) => other.exported && other.name === one.name && other !== one),
  );
  expect(clashes).toEqual([]);
});

it('keeps `PassState` from growing', () => {
  const [file] = sourceFiles(['lib/app/pass'], /\/pass-state\.ts$/);
  const [body = ''] = /^export interface PassState[\s\S]*?^}/m.exec(file?.text ?? '') ?? [];
  const fields = body.match(/^ {2}(?:readonly )?\w+\??:/gm) ?? [];
  expect(fields).toContain('  group:');
  expect(fields.length).toBeLessThanOrEqual(MAX_PASS_STATE_FIELDS);
});
