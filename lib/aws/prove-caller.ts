import { LambdaClient } from '@aws-sdk/client-lambda';
import {
  CALLER_PROOF_TTL_SECONDS,
  type CallerProof,
  REQUEST_DIGEST_HEADER,
  stsEndpoint,
} from '../core/access/caller-proof.js';

/** A method of the SDK's signer that its types omit. */
interface Presigner {
  presign(request: object, options: object): Promise<{ readonly query: Readonly<Record<string, string>> }>;
}
const presigns = (signer: object): signer is Presigner => 'presign' in signer;

/**
 * Creates proof of the caller's identity for a request, by signing the request's digest with the client's AWS credentials. It makes
 * no network call.
 */
export const signCallerIdentityProof = async (
  { config }: Pick<LambdaClient, 'config'>,
  digest: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<CallerProof> => {
  const region = await config.region();
  const { host, hostname, protocol } = stsEndpoint(region, environment);
  // The signer comes from a new client, because an SDK client keeps signing for the first service that it has signed for.
  const { signer: signerFor } = new LambdaClient({ region, credentials: config.credentials }).config;
  const signer = await signerFor({
    name: 'sigv4',
    signingName: 'sts',
    signingRegion: region,
    properties: {},
  });
  if (!presigns(signer)) throw new Error('this signer cannot sign for others');
  const { query } = await signer.presign(
    {
      method: 'GET',
      protocol,
      hostname,
      path: '/',
      query: { Action: 'GetCallerIdentity', Version: '2011-06-15' },
      headers: { host, [REQUEST_DIGEST_HEADER]: digest },
    },
    { expiresIn: CALLER_PROOF_TTL_SECONDS },
  );
  const token = query['X-Amz-Security-Token'];
  return {
    Credential: query['X-Amz-Credential'] ?? '',
    Date: query['X-Amz-Date'] ?? '',
    Signature: query['X-Amz-Signature'] ?? '',
    ...(token ? { Token: token } : {}),
  };
};
