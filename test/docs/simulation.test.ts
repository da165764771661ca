import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ALLOWED_BY } from '../simulation/witnesses/exceptions.js';
import { RULES } from '../simulation/witnesses/violation.js';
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

it('lists every rule of the simulation, and no other', () => {
  const listed = [...page('simulation').matchAll(/^\| `(\w+)` \|/gm)].map(([, rule]) => rule);
  expect(listed).toEqual(Object.keys(RULES));
});
