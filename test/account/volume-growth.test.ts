import { expect, it } from 'vitest';
import { parseGroup } from '../../lib/config/parse-group.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import type { Sight } from './pet-file.js';
import { fillAndWatch, GROWING, growingDocument } from './volume-growth.js';

it('declares a valid pet whose volume may grow', () => {
  const { groups } = JSON.parse(
    growingDocument({ stack: 'HoldfastTry', instanceType: 't3.micro' }, 'subnet-1'),
  );
  expect(parseGroup(GROWING, groups[GROWING].Properties, flavorRegistry())).toMatchObject({
    ok: true,
    warnings: [],
  });
});

it.each<[string, Partial<Sight> | undefined, number]>([
  ['kept', { sizeGib: 1.9 }, 3],
  ['the file system did not grow', {}, 10],
  ['the pet was replaced', { sizeGib: 1.9, instance: 'i-2' }, 10],
  ['the file is lost', { sizeGib: 1.9, text: '' }, 10],
  ['no answer', undefined, 0],
])('reports "%s" for a filled disk', async (verdict, later, minutes) => {
  let [text, waitedMs] = ['', 0];
  const onPet = async (script: string) => {
    text ||= /^echo (\S+) >/m.exec(script)?.[1] ?? '';
    const sight = { instance: 'i-1', boot: 'b', isMounted: true, sizeGib: 0.95, text };
    return later && { ...sight, ...(waitedMs >= 180_000 && later) };
  };
  const wait = async (ms: number) => {
    waitedMs += ms;
  };
  expect([await fillAndWatch(onPet, wait), waitedMs / 60_000]).toEqual([verdict, minutes]);
});
