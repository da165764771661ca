import { formatThousands } from '../../core/text/in-figures.js';
import { jsonBytes, shortenToFit } from '../../core/text/shorten.js';
import { type ApiMethod, RPC_CODES, type RpcResponse } from '../api-types.js';

/** The maximum size of a response. Lambda fails an invocation whose response has more than 6 MiB and 100 bytes. */
export const MAX_RESPONSE_BYTES = 6 * 1024 * 1024;

const SHORTENABLE_TEXTS = {
  texts: new Set(['Plan', 'Warnings', 'Reason', 'Reasons', 'message', 'issues']),
  sizeOf: jsonBytes,
};

/**
 * The methods whose responses are never shortened, each with advice on how to request less. These responses contain users'
 * documents and tags, whose keys could match those of the texts that are shortened.
 */
const VERBATIM_METHOD_HINTS: Partial<Readonly<Record<ApiMethod, string>>> = {
  'Instance.DescribeInstances': 'ask for pages with Limit and After, or for fewer instances with Tags',
  'Group.InspectGroups': 'ask for each group with Group.Inspect',
  'Volume.List': 'ask for one group with ID',
};

/**
 * Shortens the plans and messages of a response that exceeds Lambda's size limit. An oversized list is never truncated: an error is
 * returned instead.
 */
export const fitResponseToLimit = (method: ApiMethod, response: RpcResponse): RpcResponse => {
  const bytes = jsonBytes(response);
  if (bytes <= MAX_RESPONSE_BYTES) return response;
  const remedy = 'error' in response ? undefined : VERBATIM_METHOD_HINTS[method];
  const fitted =
    remedy === undefined ? shortenToFit(response, MAX_RESPONSE_BYTES, SHORTENABLE_TEXTS) : response;
  if (jsonBytes(fitted) <= MAX_RESPONSE_BYTES) return fitted;
  const message = `the answer to ${method} has ${formatThousands(bytes)} bytes, and Lambda returns at most ${formatThousands(MAX_RESPONSE_BYTES)}: ${remedy ?? 'ask for less at once'}`;
  return {
    jsonrpc: '2.0',
    id: response.id,
    error: { code: RPC_CODES.Refused ?? 0, message, data: { name: 'Refused' } },
  };
};
