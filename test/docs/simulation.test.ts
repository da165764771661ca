import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ALLOWED_BY } from '../simulation/witnesses/exceptions.js';
import { SERVICE_LIMITS } from '../simulation/witnesses/service-limits.js';
import { PROTOCOL } from './protocol-pages.js';

const page = (name: string): string =>
  readFileSync(new URL(`../../docs/internals/${name}.md`, import.meta.url), 'utf8');

it.each(Object.entries(ALLOWED_BY))(
  "has the sentence in the protocol that allows the simulation's exception %s",
  (_, sentences) => {
    const protocol = PROTOCOL.replace(/\s+/g, ' ');
    expect(sentences).not.toEqual([]);
    expect(sentences.filter((sentence) => !protocol.includes(sentence))).toEqual([]);
  },
);

it.each(Object.entries(SERVICE_LIMITS))(
  'has a known limit for the exception %s of the rule service',
  (_, words) => {
    expect(page('../start/limits')).toContain(words);
  },
);
