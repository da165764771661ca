import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { InvokeCommand } from '@aws-sdk/client-lambda';
import { expect, it, onTestFinished, vi } from 'vitest';
import { groupApiClient } from '../../../lib/aws/lambda/group-api-caller.js';
import { FUNCTION_SETTINGS } from '../../../lib/core/deployment.js';

it('waits for the group API for longer than that function may run', async () => {
  const server = createServer((_, response) => response.end('{}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close();
  });
  const client = groupApiClient();
  // The SDK resolves its handler's settings at the first call.
  await client.send(new InvokeCommand({ FunctionName: 'api' }));
  const { requestTimeout } = Object(client.config.requestHandler).httpHandlerConfigs();
  expect(requestTimeout).toBeGreaterThan(FUNCTION_SETTINGS['group-api'].timeoutSeconds * 1000);
});
