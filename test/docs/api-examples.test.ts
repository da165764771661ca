import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { apiMethodNames } from '../../lib/config/requests/api-params.js';
import { codeSpans, documentedMethods } from '../architecture/documented.js';
import { scenario } from '../support/scenario/scenario.js';
import { fencedUnder } from './markdown.js';

const page = readFileSync(new URL('../../docs/reference/api.md', import.meta.url), 'utf8');

describe('docs/reference/api.md', () => {
  it.each(apiMethodNames)('describes the result of %s', (method) => {
    expect(codeSpans(documentedMethods(page).get(method)?.result ?? '')).not.toEqual([]);
  });

  scenario(
    'it shows the response that its example request gets',
    async (world) => {
      const [request, response] = fencedUnder(page, 'Calling it', 'json').map((it) => JSON.parse(it));
      expect(await world.api(request.method, request.params)).toEqual(response.result);
      await world.settle('web');
    },
    { alone: true },
  );
});
