import { expect, it, vi } from 'vitest';
import { observeOnlyRuntime } from '../../lib/app/observe-only.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { RefusedError } from '../../lib/core/base/errors.js';

it.each([
  ['hookFunctions', 'ask'],
  ['plugins', 'drain'],
  ['targetGroups', 'register'],
  ['targetGroups', 'deregister'],
  ['volumes', 'create'],
  ['volumes', 'attach'],
  ['volumes', 'preserve'],
  ['volumes', 'change'],
])('observeOnly refuses %s.%s without calling it', async (port, method) => {
  const called = vi.fn();
  const anyPort = new Proxy({}, { get: () => called });
  const runtime = observeOnlyRuntime(new Proxy({}, { get: () => anyPort }) as Runtime);
  await expect(Object(runtime)[port][method]()).rejects.toThrow(RefusedError);
  expect(called).not.toHaveBeenCalled();
});
