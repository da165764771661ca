import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type * as Table from '../simulations.js';

/**
 * Loads the code of `compileMutants` with the named mutant in effect, or with none. Each mutant gets its own copy of all modules, and
 * the copies share V8's compiled code. Only the intact copy and the latest mutant's are kept.
 */
export const mutantLoader = (code: string): ((mutant: string | undefined) => typeof Table) => {
  const evaluate = compileFunction(code, ['require', 'module', 'ACTIVE_MUTANT']);
  const requirePackage = createRequire(import.meta.url);
  const storages: AsyncLocalStorage<unknown>[] = [];
  class TrackedStorage extends AsyncLocalStorage<unknown> {
    constructor() {
      super();
      storages.push(this);
    }
  }
  const require = (name: string): unknown =>
    name === 'node:async_hooks' ? { AsyncLocalStorage: TrackedStorage } : requirePackage(name);
  const copies = new Map<string | undefined, typeof Table>();
  return (mutant) => {
    // Before Node 24, each enabled storage slows down every promise. One that is used again enables itself.
    for (const storage of storages) storage.disable();
    const known = copies.get(mutant);
    if (known !== undefined) return known;
    for (const name of copies.keys()) if (name !== undefined) copies.delete(name);
    const module = { exports: {} as typeof Table };
    evaluate(require, module, mutant);
    copies.set(mutant, module.exports);
    return module.exports;
  };
};
