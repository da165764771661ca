import { randomUUID } from 'node:crypto';
import { LambdaClient } from '@aws-sdk/client-lambda';
import { HttpRequest } from '@smithy/core/protocols';
import { partitionOf } from '../../lib/core/base/partition.js';

/**
 * Starts an experiment of AWS Fault Injection Service (API Reference, StartExperiment): one call, signed with the keys that the SDK
 * finds, in the place of a client of its own.
 */
export async function startExperiment(
  experimentTemplateId: string,
  { AWS_ENDPOINT_URL }: NodeJS.ProcessEnv,
): Promise<void> {
  // A signer serves the service that it has signed for first, so the client is for this alone.
  const { config } = new LambdaClient();
  const signingRegion = await config.region();
  const { protocol, hostname, port, host } = new URL(
    AWS_ENDPOINT_URL ?? `https://fis.${signingRegion}.${partitionOf(signingRegion).dnsSuffix}`,
  );
  const signer = await config.signer({ name: 'sigv4', signingName: 'fis', signingRegion, properties: {} });
  const body = JSON.stringify({ clientToken: randomUUID(), experimentTemplateId });
  const { headers } = await signer.sign(
    new HttpRequest({
      ...{ method: 'POST', protocol, hostname, path: '/experiments', body },
      ...(port === '' ? {} : { port: Number(port) }),
      headers: { host, 'content-type': 'application/json' },
    }),
  );
  const answer = await fetch(`${protocol}//${host}/experiments`, { method: 'POST', headers, body });
  if (!answer.ok)
    throw new Error(
      `StartExperiment: ${answer.status} ${answer.headers.get('x-amzn-errortype') ?? ''} ${await answer.text()}`,
    );
}
