import { CALLER_PROOF_TTL_SECONDS, REQUEST_DIGEST_HEADER } from '../core/access/caller-proof.js';
import type { CallerVerifier } from '../ports/callers.js';
import type { Clock } from '../ports/clock.js';
import type { StructuredLog } from '../ports/outbox.js';

/** The timeout of a call to STS, which normally responds in a fraction of this time. */
const ANSWER_MS = 1_500;
/** After a timeout, such as in a VPC without a route to STS, verification is skipped for this long. */
const SILENCE_MS = 60_000;

/** Sends the GetCallerIdentity request that a caller has presigned. STS responds with the signer's identity. */
export const stsCallerVerifier = (options: {
  readonly endpoint: URL;
  readonly fetch: typeof fetch;
  readonly clock: Pick<Clock, 'now'>;
  readonly log: StructuredLog;
}): CallerVerifier => {
  const { endpoint, clock, log } = options;
  let silentUntil = 0;
  return {
    prove: async (proof, digest) => {
      if (clock.now() < silentUntil) return undefined;
      const url = new URL(endpoint);
      url.search = new URLSearchParams({
        Action: 'GetCallerIdentity',
        Version: '2011-06-15',
        'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
        'X-Amz-Credential': proof.Credential,
        'X-Amz-Date': proof.Date,
        'X-Amz-Expires': String(CALLER_PROOF_TTL_SECONDS),
        'X-Amz-SignedHeaders': `host;${REQUEST_DIGEST_HEADER}`,
        'X-Amz-Signature': proof.Signature,
        ...(proof.Token === undefined ? {} : { 'X-Amz-Security-Token': proof.Token }),
      }).toString();
      try {
        const signal = AbortSignal.timeout(ANSWER_MS);
        // The call is not retried, so it must not reuse a connection that Lambda has purged.
        const headers = { [REQUEST_DIGEST_HEADER]: digest, connection: 'close' };
        const answer = await options.fetch(url, { headers, signal, redirect: 'error' });
        const arn = answer.ok ? /<Arn>(arn:[^<]{1,2000})<\/Arn>/.exec(await answer.text())?.[1] : undefined;
        if (arn === undefined) log.warn('a caller is unverified', { status: answer.status });
        return arn;
      } catch (error) {
        silentUntil = clock.now() + SILENCE_MS;
        log.warn('STS did not return the identity of the caller', { error: String(error) });
        return undefined;
      }
    },
  };
};
