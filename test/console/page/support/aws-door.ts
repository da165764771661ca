import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface AwsDoor {
  /** For `AWS_ENDPOINT_URL`. */
  readonly url: string;
  /** Who invoked the function of a stack last: an access key, and the region that it signed for. */
  readonly callers: ReadonlyMap<string, string>;
  close(): Promise<void>;
}

const stackXml = (
  name: string,
) => `<DescribeStacksResponse xmlns="http://cloudformation.amazonaws.com/doc/2010-05-15/"><DescribeStacksResult><Stacks><member>
  <StackName>${name}</StackName><CreationTime>2026-01-01T00:00:00Z</CreationTime><StackStatus>CREATE_COMPLETE</StackStatus>
  <Outputs><member><OutputKey>GroupApiFunction</OutputKey><OutputValue>group-api-of-${name}</OutputValue></member></Outputs>
</member></Stacks></DescribeStacksResult></DescribeStacksResponse>`;

/** CloudFormation that knows every stack, and Lambda whose functions are the group APIs of local clouds, by their stack's name. With `readsOnly`, the caller may invoke only the alias `read`. */
export const awsDoor = async (
  clouds: Readonly<Record<string, string>>,
  { readsOnly = false } = {},
): Promise<AwsDoor> => {
  const callers = new Map<string, string>();
  const server = createServer(async (request, response) => {
    const asked = await text(request);
    const stack = /\/functions\/group-api-of-([\w-]+)\/invocations/.exec(request.url ?? '')?.[1];
    if (stack === undefined) {
      const name = new URLSearchParams(asked).get('StackName') ?? '';
      response.writeHead(200, { 'content-type': 'text/xml' }).end(stackXml(name));
      return;
    }
    const [, key = '', region = ''] =
      /Credential=([^/]+)\/\d+\/([^/]+)/.exec(request.headers.authorization ?? '') ?? [];
    callers.set(stack, `${key} in ${region}`);
    if (readsOnly && new URL(request.url ?? '', 'http://aws').searchParams.get('Qualifier') !== 'read') {
      const denied = { 'content-type': 'application/json', 'x-amzn-errortype': 'AccessDeniedException' };
      response.writeHead(403, denied).end('{"Message":"not authorized to perform: lambda:InvokeFunction"}');
      return;
    }
    if (request.headers['x-amz-invocation-type'] === 'DryRun') {
      response.writeHead(204).end();
      return;
    }
    const headers = { 'content-type': 'application/json' };
    try {
      const answer = await fetch(new URL('rpc', clouds[stack]), { method: 'POST', headers, body: asked });
      response.writeHead(200, headers).end(await answer.text());
    } catch {
      // As a region that is down.
      response.destroy();
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    callers,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
};
