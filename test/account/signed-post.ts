import { LambdaClient } from '@aws-sdk/client-lambda';
import { HttpRequest } from '@smithy/core/protocols';
import { partitionOf } from '../../lib/core/base/partition.js';

export interface Post {
  /** The operation's name, for an error's message. */
  readonly operation: string;
  readonly signingName: string;
  /** The first labels of the endpoint's name. @default `signingName` */
  readonly endpointPrefix?: string;
  /** @default the run's region */
  readonly region?: string;
  readonly path?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Calls a service whose client is no dependency of the project, with the keys that the SDK finds.
 * @returns the body of the response.
 */
export async function signedPost(post: Post, { AWS_ENDPOINT_URL }: NodeJS.ProcessEnv): Promise<string> {
  const { operation, signingName, endpointPrefix = signingName, path = '/', body } = post;
  // A signer serves the service that it has signed for first, so the client is for this alone.
  const { config } = new LambdaClient();
  const signingRegion = post.region ?? (await config.region());
  const { protocol, hostname, port, host } = new URL(
    AWS_ENDPOINT_URL ?? `https://${endpointPrefix}.${signingRegion}.${partitionOf(signingRegion).dnsSuffix}`,
  );
  const signer = await config.signer({ name: 'sigv4', signingName, signingRegion, properties: {} });
  const { headers } = await signer.sign(
    new HttpRequest({
      ...{ method: 'POST', protocol, hostname, path, body },
      ...(port === '' ? {} : { port: Number(port) }),
      headers: { host, ...post.headers },
    }),
    { signingRegion, signingService: signingName },
  );
  const answer = await fetch(`${protocol}//${host}${path}`, { method: 'POST', headers, body });
  const text = await answer.text();
  if (answer.ok) return text;
  throw new Error(`${operation}: ${answer.status} ${answer.headers.get('x-amzn-errortype') ?? ''} ${text}`);
}
