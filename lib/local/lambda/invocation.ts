import { AsyncLocalStorage } from 'node:async_hooks';
import type { Instant } from '../../core/base/ids.js';
import type { Interceptor } from '../route-client.js';

/** One invocation of a function. Killing it is final. */
export interface Invocation {
  readonly functionName: string;
  readonly requestId: string;
  readonly deadline: Instant;
  /** The number of its execution environment. Concurrent invocations of a function have different ones. */
  readonly environment?: number;
  /** The reason, if the invocation was killed. */
  killed?: string;
  /** Notifies the waiting caller. */
  readonly onKill: (reason: string) => void;
}

/** The error with which every SDK call of a killed invocation rejects. */
export class KilledError extends Error {
  constructor(invocation: Invocation) {
    super(`${invocation.functionName} ${invocation.requestId} was killed: ${invocation.killed}`);
    this.name = 'KilledError';
  }
}

const current = new AsyncLocalStorage<Invocation>();

/** The invocation that the calling code belongs to; absent outside of functions. */
export const currentInvocation = (): Invocation | undefined => current.getStore();

export const runAs = <T>(invocation: Invocation, work: () => T): T => current.run(invocation, work);

export function kill(invocation: Invocation, reason: string): void {
  if (invocation.killed !== undefined) return;
  invocation.killed = reason;
  invocation.onKill(reason);
}

/**
 * Prevents a killed invocation from sending calls or receiving responses. An error that matches `isCrash` kills its
 * invocation, as the death of its process would. This must be the outermost interceptor.
 */
export const killGuard =
  (isCrash: (error: unknown) => boolean): Interceptor =>
  async (_call, next) => {
    const invocation = current.getStore();
    if (!invocation) return next();
    if (invocation.killed !== undefined) throw new KilledError(invocation);
    try {
      const result = await next();
      if (invocation.killed !== undefined) throw new KilledError(invocation);
      return result;
    } catch (error) {
      if (isCrash(error)) kill(invocation, 'crashed');
      throw error;
    }
  };
