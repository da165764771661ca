import test from 'node:test';
import { instanceContract } from 'holdfast/plugin';
import { handler, processes, root } from './processes.mjs';

const promises = instanceContract(handler, {
  good: [{ title: 'a greeting', properties: { Env: { GREETING: 'hello' } } }],
  bad: [{ title: 'a number in Env', properties: { Env: { PORT: 80 } } }],
  restarted: () => processes(root),
  cutOff: () => processes('/no/such/folder'),
});

for (const { title, check } of promises) test(title, check);
