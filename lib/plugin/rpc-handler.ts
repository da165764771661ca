import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { METHOD_NOT_FOUND_CODE } from '../core/spec/flavor-rpc.js';
import type { Allocation } from './definition.js';

/** InfraKit's JSON-RPC error code for every failure other than an unknown method. */
const FAILED = -32000;

export class NoSuchMethod extends Error {
  constructor(method: string) {
    super(`no method "${method}"`);
  }
}

/** A Lambda handler that answers one JSON-RPC request. It never throws: an error becomes the response, with `dataOf` as its data. */
export const rpcHandler =
  (
    answer: (method: string, params: JsonObject, context: object | undefined) => Promise<object>,
    dataOf: (error: unknown) => JsonObject | undefined = () => undefined,
  ) =>
  async (event: unknown, context?: object): Promise<object> => {
    const { id = null, method, params } = asObject(event as Json);
    const given = asObject(params);
    try {
      const result = await answer(String(method), given, context);
      return { jsonrpc: '2.0', id, result: { Type: given.Type ?? '', ...result } };
    } catch (error) {
      const code = error instanceof NoSuchMethod ? METHOD_NOT_FOUND_CODE : FAILED;
      const data = dataOf(error);
      return { jsonrpc: '2.0', id, error: { code, message: messageOf(error), ...(data && { data }) } };
    }
  };

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export const asObject = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

export const allocationOf = (given: Json | undefined): Allocation => {
  const { Size, LogicalIDs } = asObject(given);
  return Array.isArray(LogicalIDs) && LogicalIDs.length > 0
    ? { logicalIds: LogicalIDs.map(String) }
    : { size: Number(Size ?? 0) };
};
