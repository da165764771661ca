import test from 'node:test';
import { contract } from 'holdfast/plugin';
import { handler } from './memcached.mjs';

const tests = contract(handler, {
  good: [{ title: 'half a gigabyte', properties: { Megabytes: 512 } }],
  bad: [{ title: 'a size in words', properties: { Megabytes: 'many' } }],
});

for (const { title, check } of tests) test(title, check);
