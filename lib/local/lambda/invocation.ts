import { AsyncLocalStorage } from 'node:async_hooks';
import type { Instant } from '../../core/base/ids.js';
import type { SdkCallInterceptor } from '../route-client.js';

/** One invocation of a function. Killing it is final. */
export interface LocalInvocation {
  readonly functionName: string;
  readonly requestId: string;
  readonly deadline: Instant;
  /** The number of its execution environment. Concurrent invocations of a function have different ones. */
  readonly environment?: number;
  /** The reason, if the invocation was killed. */
  killed?: string;
  /** Notifies the waiting caller that the invocation was killed. */
  readonly onKill: (reason: string) => void;
}

/** The error with which every SDK call of a killed invocation rejects. */
export class InvocationKilledError extends Error {
  constructor(invocation: LocalInvocation) {
    super(`${invocation.functionName} ${invocation.requestId} was killed: ${invocation.killed}`);
    this.name = 'KilledError';
  }
}

const current = new AsyncLocalStorage<LocalInvocation>();

/** The invocation that the calling code belongs to; absent outside of functions. */
export const currentInvocation = (): LocalInvocation | undefined => current.getStore();

export const runInInvocation = <T>(invocation: LocalInvocation, work: () => T): T =>
  current.run(invocation, work);

export function killInvocation(invocation: LocalInvocation, reason: string): void {
  if (invocation.killed !== undefined) return;
  invocation.killed = reason;
  invocation.onKill(reason);
}

/**
 * Prevents a killed invocation from sending calls or receiving responses. An error that matches `isCrash` kills its
 * invocation, as the death of its process would. This must be the outermost interceptor.
 */
export const killedInvocationGuard =
  (isCrash: (error: unknown) => boolean): SdkCallInterceptor =>
  async (_call, next) => {
    const invocation = current.getStore();
    if (!invocation) return next();
    if (invocation.killed !== undefined) throw new InvocationKilledError(invocation);
    try {
      const result = await next();
      if (invocation.killed !== undefined) throw new InvocationKilledError(invocation);
      return result;
    } catch (error) {
      if (isCrash(error)) killInvocation(invocation, 'crashed');
      throw error;
    }
  };
