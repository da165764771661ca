import type { JsonObject } from '../base/json.js';
import { DEFAULT_INIT_BYTES, DEFAULT_PROVISION_SECONDS } from './instance-rpc.js';

/** The capabilities that an instance plugin promised when a revision was committed; see `InstanceCapabilities`. */
export interface PluginCapabilities {
  readonly token: boolean;
  readonly ends: boolean;
  readonly run: 'none' | 'acts' | 'all';
  readonly address: boolean;
  readonly node: boolean;
  readonly provisionSeconds: number;
  readonly initBytes: number;
}

const MAX_PROVISION_SECONDS = 24 * 3600;
/**
 * The upper limit on the boot script size that an instance plugin may declare. The launch request, with the script and the plugin's
 * properties, must fit into one 400 KB DynamoDB item.
 */
const MAX_INIT_BYTES = 200_000;

/** Parses the result of `Instance.Capabilities`. A value that is missing or malformed promises nothing. */
export const parsePluginCapabilities = (said: JsonObject): PluginCapabilities => ({
  token: said.Token === true,
  ends: said.Ends === true,
  run: said.Run === 'acts' || said.Run === 'all' ? said.Run : 'none',
  address: said.Address === true,
  node: said.Node === true,
  provisionSeconds: within(said.ProvisionSeconds, MAX_PROVISION_SECONDS) ?? DEFAULT_PROVISION_SECONDS,
  initBytes: within(said.InitBytes, MAX_INIT_BYTES) ?? DEFAULT_INIT_BYTES,
});

const within = (value: unknown, most: number): number | undefined =>
  typeof value === 'number' && value >= 1 ? Math.min(most, Math.ceil(value)) : undefined;
