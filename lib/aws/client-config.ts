import type { ClientTimeouts } from '../core/base/patience.js';
import { expiringKeepAliveAgent } from './expiring-agent.js';

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** A client's region, retries and timeouts. */
export const awsClientConfig = (environment: EnvironmentVariables, patience: ClientTimeouts) => {
  const region = environment.AWS_REGION ?? environment.AWS_DEFAULT_REGION;
  return { ...(region ? { region } : {}), ...settings(patience) };
};

/**
 * Returns a client's retry and timeout settings. Adaptive retries are avoided, because they delay calls inside the client
 * regardless of the handler's deadline.
 */
const settings = ({ connectMs, answerMs, attempts }: ClientTimeouts) => ({
  maxAttempts: attempts,
  retryMode: 'standard',
  requestHandler: {
    connectionTimeout: connectMs,
    requestTimeout: answerMs,
    throwOnRequestTimeout: true,
    // The socket timeout covers a response body that stalls, because `requestTimeout` ends once the headers arrive (`handle` in
    // `@smithy/node-http-handler`).
    socketTimeout: answerMs,
    // A call that is never retried gets a new connection, because a reused one may have been closed.
    ...(attempts === 1
      ? { httpAgent: { keepAlive: false }, httpsAgent: { keepAlive: false } }
      : { httpsAgent: expiringKeepAliveAgent() }),
  },
});
