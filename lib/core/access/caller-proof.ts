import { contentHash } from '../base/content-hash.js';
import type { Json } from '../base/json.js';
import { partitionOf } from '../base/partition.js';

/**
 * The non-secret parts of a presigned `sts:GetCallerIdentity`. The signature covers the digest of one request, so it proves the
 * sender of that request only. The rest of the call is fixed, so a proof cannot trigger any other call.
 */
export interface CallerProof {
  readonly Credential: string;
  readonly Date: string;
  readonly Signature: string;
  /** The session token of temporary credentials. */
  readonly Token?: string;
}

/** The signed header that carries the digest. */
export const REQUEST_DIGEST_HEADER = 'x-holdfast-request';
export const CALLER_PROOF_TTL_SECONDS = 300;

/** Returns the hash of one JSON-RPC request to one Lambda function. `functionName` may be a name or an ARN. */
export const requestDigest = (
  functionName: string,
  { id, method, params }: { readonly id?: unknown; readonly method: string; readonly params?: unknown },
): string =>
  contentHash([functionName.split(':')[6] ?? functionName, id ?? null, method, params ?? null] as Json);

/** The regional STS endpoint, unless the environment overrides it as for any AWS SDK. */
export const stsEndpoint = (region: string, environment: Readonly<Record<string, string | undefined>>): URL =>
  new URL(
    environment.AWS_ENDPOINT_URL_STS ||
      environment.AWS_ENDPOINT_URL ||
      `https://sts.${region}.${partitionOf(region).dnsSuffix}`,
  );
