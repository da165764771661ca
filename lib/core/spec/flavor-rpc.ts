import { contentHash } from '../base/content-hash.js';
import { RefusedError, UnansweredError } from '../base/errors.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import type { HealthReport } from '../member/instance.js';
import { sanitizedLine } from '../text/plain-text.js';

/** The methods of a flavor plugin: InfraKit's `Flavor/0.1` (`docs/plugin/flavor.md` of InfraKit), plus our own `HealthyMany`. */
export type FlavorMethod =
  | 'Flavor.Validate'
  | 'Flavor.Prepare'
  | 'Flavor.Healthy'
  | 'Flavor.HealthyMany'
  | 'Flavor.Drain';

/** JSON-RPC's code for a method that is not there. */
export const METHOD_NOT_FOUND_CODE = -32601;

/** The plugin lacks the method, as when it can only check one instance per call. */
export class NoSuchMethodError extends RefusedError {}

/** The result of a call. @throws {RefusedError} with the plugin's message; {UnansweredError} when the response is malformed. */
export const rpcResult = (plugin: string, answer: Json | undefined): JsonObject => {
  if (!isJsonObject(answer)) throw invalidAnswer(plugin, 'no JSON-RPC');
  const { error, result } = answer;
  if (isJsonObject(error)) {
    const { code, message } = error;
    const words = sanitizedLine(typeof message === 'string' ? message : '') || 'it gives no reason';
    // InfraKit's own server reports a missing method only in the message (gorilla/rpc).
    const lacks = code === METHOD_NOT_FOUND_CODE || /^rpc: can't find method/.test(words);
    throw lacks ? new NoSuchMethodError(words) : new RefusedError(words);
  }
  if (!isJsonObject(result)) throw invalidAnswer(plugin, 'no result');
  return result;
};

const invalidAnswer = (plugin: string, what: string): UnansweredError =>
  new UnansweredError(`${plugin} answered with ${what}`);

/** The health that each of InfraKit's numbers stands for. */
const HEALTH: Readonly<Record<number, HealthReport['health']>> = {
  0: 'unknown',
  1: 'healthy',
  2: 'unhealthy',
};

/**
 * Parses one instance's health; `undefined` for an invalid answer. Unknown is marked `unanswered`: only `unhealthy` justifies a
 * termination.
 */
export const parseHealthAnswer = (plugin: string, answer: Json | undefined): HealthReport | undefined => {
  const { Health, Reason } = isJsonObject(answer) ? answer : {};
  const health = typeof Health === 'number' ? HEALTH[Health] : undefined;
  if (health === undefined) return undefined;
  const words = typeof Reason === 'string' ? sanitizedLine(Reason) : '';
  const reason = words === '' ? `${plugin} says ${health}` : words;
  return health === 'unknown' ? { health, reason, unanswered: true } : { health, reason };
};

/** The instance description that is passed to a flavor plugin's `Flavor.Prepare`, with InfraKit's field names. */
export interface SpecToPrepare {
  readonly Properties: Json;
  readonly Tags: Readonly<Record<string, string>>;
  readonly Init: string;
  readonly LogicalID?: string;
}

/**
 * Extracts the boot script and new tags that a plugin prepared. InfraKit lets a plugin change anything; here only the document
 * defines the launch.
 * @throws {RefusedError} when the plugin changes anything else.
 */
export const parsePreparedSpec = (
  plugin: string,
  { Spec: spec }: JsonObject,
  given: SpecToPrepare,
): { readonly init: string; readonly tags: Readonly<Record<string, string>> } => {
  if (!isJsonObject(spec)) throw invalidAnswer(plugin, 'no Spec');
  const { Init = '', Tags = {}, Properties = null, LogicalID = null, Attachments = null } = spec;
  const changed = [
    ...(Properties === null || contentHash(Properties) === contentHash(given.Properties)
      ? []
      : ['Properties']),
    ...(LogicalID === null || LogicalID === given.LogicalID ? [] : ['LogicalID']),
    ...(Attachments === null || (Array.isArray(Attachments) && Attachments.length === 0)
      ? []
      : ['Attachments']),
  ];
  if (changed.length > 0)
    throw new RefusedError(
      `it changes ${changed.join(' and ')} of the instance, which only the document may: it may give Init and Tags`,
    );
  if (typeof Init !== 'string') throw invalidAnswer(plugin, 'an Init that is not a string');
  const tags = Object.entries(isJsonObject(Tags) ? Tags : {}).flatMap(([key, value]): [string, string][] => {
    if (typeof value !== 'string') throw invalidAnswer(plugin, 'a tag that is not a string');
    return given.Tags[key] === value ? [] : [[key, value]];
  });
  return { init: Init, tags: Object.fromEntries(tags) };
};
