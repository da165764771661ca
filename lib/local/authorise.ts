import type { SdkCallInterceptor } from './route-client.js';
import { accessDenied } from './service-errors.js';

/** An SDK call and its caller. */
export interface AuthorisedCall {
  /** The client's owner: a function's role or a user. */
  readonly principal: string;
  /** The SDK's name of the service, such as `EC2`. */
  readonly service: string;
  readonly operation: string;
  readonly input: unknown;
}

/** Allows or denies a call before it has any effect. */
export type Authoriser = (call: AuthorisedCall) => 'allow' | { readonly denied: string };

export const allowAllCalls: Authoriser = () => 'allow';

/** Fails a denied call with the service's own error, before the call reaches the service. */
export const authorisationInterceptor =
  (principal: string, authorise: Authoriser): SdkCallInterceptor =>
  async (call, next) => {
    const verdict = authorise({ principal, ...call });
    if (verdict === 'allow') return next();
    throw accessDenied(
      call.service,
      `${principal} is not authorized to perform ${call.service}:${call.operation}: ${verdict.denied}`,
    );
  };
