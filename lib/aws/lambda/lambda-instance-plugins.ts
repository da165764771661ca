import type { LambdaClient } from '@aws-sdk/client-lambda';
import { NotFoundError } from '../../core/base/errors.js';
import { missingPluginText } from '../../core/spec/instance-plugin.js';
import { INSTANCE_CALL_TIMEOUT_MS, instanceRpcResult } from '../../core/spec/instance-rpc.js';
import type { InstancePlugins } from '../../ports/instance-plugins.js';
import { invokePlugin } from './invoke-plugin.js';

/** The maximum size of a plugin's response. It is below Lambda's own maximum of 6 MB. */
const MAX_ANSWER_BYTES = 5_000_000;

/**
 * Calls instance plugins that are Lambda functions, by their ARNs. The client must not retry, because the function may still be
 * running.
 */
export const lambdaInstancePlugins = (
  client: LambdaClient,
  functions: Readonly<Record<string, string>>,
): InstancePlugins => ({
  names: Object.keys(functions).sort(),
  call: async (plugin, method, params) => {
    const arn = Object.hasOwn(functions, plugin) ? functions[plugin] : undefined;
    if (arn === undefined) throw new NotFoundError(missingPluginText(plugin));
    const request = { jsonrpc: '2.0', id: 1, method, params: { Type: '', ...params } };
    const ms = INSTANCE_CALL_TIMEOUT_MS[method];
    const limit = { ms, signal: AbortSignal.timeout(ms), bytes: MAX_ANSWER_BYTES };
    return instanceRpcResult(plugin, await invokePlugin(client, plugin, arn, request, limit));
  },
});
