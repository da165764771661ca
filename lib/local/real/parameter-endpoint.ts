import type { IncomingMessage, RequestListener } from 'node:http';
import {
  DeleteParameterCommand,
  type DeleteParameterCommandInput,
  DeleteParametersCommand,
  type DeleteParametersCommandInput,
  GetParameterCommand,
  type GetParameterCommandInput,
  GetParametersByPathCommand,
  type GetParametersByPathCommandInput,
  GetParametersCommand,
  type GetParametersCommandInput,
  PutParameterCommand,
  type PutParameterCommandInput,
  type SSMClient,
} from '@aws-sdk/client-ssm';
import { readLimitedBody } from '../http-server.js';
import { LOCAL_REGION } from '../place.js';
import { credentialsUsedBy, type InstanceMetadata, remoteAddressOf } from './metadata-service.js';

type Call = (client: SSMClient, input: unknown) => Promise<object>;

/** The operations that nodes may call. The casts are needed because a node's JSON is passed to the SDK unchanged. */
const CALLS: Readonly<Record<string, Call>> = {
  GetParameter: (client, input) => client.send(new GetParameterCommand(input as GetParameterCommandInput)),
  GetParameters: (client, input) => client.send(new GetParametersCommand(input as GetParametersCommandInput)),
  GetParametersByPath: (client, input) =>
    client.send(new GetParametersByPathCommand(input as GetParametersByPathCommandInput)),
  PutParameter: (client, input) => client.send(new PutParameterCommand(input as PutParameterCommandInput)),
  DeleteParameter: (client, input) =>
    client.send(new DeleteParameterCommand(input as DeleteParameterCommandInput)),
  DeleteParameters: (client, input) =>
    client.send(new DeleteParametersCommand(input as DeleteParametersCommandInput)),
};

const MAX_PARAMETER_BODY_BYTES = 100_000;

/**
 * Parameter Store for nodes, with the JSON 1.1 protocol over plain HTTP. The caller is identified by its address and
 * must name its own keys, but the signature is not verified. `clientOf` returns a client with the instance's role.
 */
export function parameterEndpointForNodes(parts: {
  readonly instanceAt: (address: string) => InstanceMetadata | undefined;
  readonly clientOf: (id: string) => SSMClient;
}): RequestListener {
  const answerOf = async (request: IncomingMessage): Promise<WireAnswer> => {
    const instance = parts.instanceAt(remoteAddressOf(request));
    if (instance === undefined || !isSignedBy(instance, request)) {
      return refusal('UnrecognizedClientException', 'the security token included in the request is invalid');
    }
    const operation = String(request.headers['x-amz-target']).replace(/^AmazonSSM\./, '');
    const body = await readLimitedBody(request, MAX_PARAMETER_BODY_BYTES);
    if (body === undefined) throw new Error('the body is too long');
    return answerParameterCall(parts.clientOf(instance.id), operation, body.toString('utf8'));
  };
  return (request, response) => {
    answerOf(request).then(
      ({ status, body }) => {
        response.writeHead(status, { 'content-type': 'application/x-amz-json-1.1' });
        response.end(body);
      },
      () => response.destroy(),
    );
  };
}

interface WireAnswer {
  readonly status: number;
  /** JSON, on one line. */
  readonly body: string;
}

/** Answers one call of a node, whichever way it has arrived. */
export async function answerParameterCall(
  client: SSMClient,
  operation: string,
  json: string,
): Promise<WireAnswer> {
  const call = Object.hasOwn(CALLS, operation) ? CALLS[operation] : undefined;
  if (call === undefined) return refusal('UnknownOperationException', `no operation ${operation} for nodes`);
  const input = parsed(json);
  if (input === undefined) return refusal('SerializationException', 'the body is not JSON');
  try {
    const { $metadata: _, ...body } = { $metadata: undefined, ...(await call(client, input)) };
    return { status: 200, body: JSON.stringify(body, wireValue) };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return { ...refusal(error.name, error.message), status: isOurs(error) ? 500 : 400 };
  }
}

const refusal = (name: string, message: string): WireAnswer => ({
  status: 400,
  body: JSON.stringify({ __type: name, message }),
});

const isOurs = (error: Error): boolean =>
  'fault' in error || ('$fault' in error && error.$fault === 'server');

/** Whether a request names the instance's access key. SigV4's header names the key; region and service are part of what is signed. */
const isSignedBy = (instance: InstanceMetadata, request: IncomingMessage): boolean => {
  const keys = credentialsUsedBy(instance, request);
  return (
    keys !== undefined &&
    new RegExp(
      `^AWS4-HMAC-SHA256 Credential=${keys.accessKeyId}/\\d{8}/${LOCAL_REGION}/ssm/aws4_request,`,
    ).test(request.headers.authorization ?? '')
  );
};

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text || '{}');
  } catch {
    return undefined;
  }
};

/**
 * The protocol sends dates as seconds. `JSON.stringify` converts a date to text before it calls a replacer, so this
 * reads the original.
 */
function wireValue(this: unknown, key: string, value: unknown): unknown {
  const raw: unknown = Object(this)[key];
  return raw instanceof Date ? raw.getTime() / 1000 : value;
}
