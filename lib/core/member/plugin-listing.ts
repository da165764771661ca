import { contentHash } from '../base/content-hash.js';
import { type InstanceId, instanceId, orderId } from '../base/ids.js';
import { isIpv4 } from '../base/ip-range.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import { PLUGIN_STATES, type PluginDescription, type PluginState } from '../spec/instance-rpc.js';
import { sanitizedLine } from '../text/plain-text.js';
import {
  type InstanceDescription,
  type InstanceState,
  PLUGIN_FAILED_CODE,
  PLUGIN_STOPPED_CODE,
} from './instance.js';
import { ORDER_TAG, ORDERED_AT_TAG, STACK_TAG } from './tags.js';

/** A well-formed answer to `Instance.DescribeInstances`. */
export interface ParsedPluginListing {
  /** The plugin's descriptions of its instances, sorted by ID. */
  readonly descriptions: readonly PluginDescription[];
  readonly gone: ReadonlySet<string>;
  readonly scope: string | undefined;
}

const PLUGIN_ID = /^[^\p{C}]{1,256}$/u;

export const isPluginId = (value: Json | undefined): value is string =>
  typeof value === 'string' && PLUGIN_ID.test(value);

/** Parses a listing, or says what is wrong with it. One malformed description spoils it all: skipping it would hide an instance. */
export const parsePluginListing = ({
  Descriptions,
  Gone = null,
  Scope = null,
}: JsonObject): ParsedPluginListing | string => {
  if (Descriptions !== null && !Array.isArray(Descriptions)) return 'no list of Descriptions';
  if (Gone !== null && !Array.isArray(Gone)) return 'a Gone that is not a list';
  if (Scope !== null && Scope !== '' && !isPluginId(Scope)) return 'a malformed Scope';
  const byId = new Map<string, PluginDescription>();
  for (const said of (Descriptions ?? []) as readonly Json[]) {
    const description = parseDescription(said);
    if (typeof description === 'string') return description;
    if (byId.has(description.ID)) return `the ID ${description.ID} twice`;
    byId.set(description.ID, description);
  }
  return {
    descriptions: [...byId.values()].sort((a, b) => (a.ID < b.ID ? -1 : 1)),
    gone: new Set(((Gone ?? []) as readonly Json[]).filter(isPluginId).filter((id) => !byId.has(id))),
    scope: Scope || undefined,
  };
};

const parseDescription = (said: Json): PluginDescription | string => {
  const { ID, Tags = null, State = null, Reason, Address, Impaired, Online } = isJsonObject(said) ? said : {};
  if (!isPluginId(ID)) return 'a description without a valid ID';
  const tags = Tags ?? {};
  if (!isJsonObject(tags) || Object.values(tags).some((value) => typeof value !== 'string'))
    return `Tags of ${ID} that are not strings`;
  const state = PLUGIN_STATES.find((known) => known === (State || 'running'));
  if (state === undefined) return `an unknown State of ${ID}; known: ${PLUGIN_STATES.join(', ')}`;
  return {
    ID,
    Tags: tags as PluginDescription['Tags'],
    State: state,
    ...(typeof Reason === 'string' ? { Reason: sanitizedLine(Reason) } : {}),
    ...(typeof Address === 'string' && isIpv4(Address) ? { Address } : {}),
    Impaired: Impaired === true,
    Online: state === 'running' && Online !== false,
  };
};

/** The ID of the instance that a launch order creates. It has the form that node scripts accept, and is never one of EC2's. */
export const memberIdOfOrderToken = (token: string): InstanceId =>
  instanceId(`i-x${contentHash(token).slice(0, 16)}`);

const unmanagedIdOf = (pluginId: string): InstanceId =>
  instanceId(`i-y${contentHash(pluginId).slice(0, 16)}`);

/**
 * Whether the instance has the member ID that is derived from its launch token. If one launch produced several instances, only one
 * of them does.
 */
export const hasIdDerivedFromLaunchToken = ({ id, token }: InstanceDescription): boolean =>
  token !== undefined && id === memberIdOfOrderToken(token);

const STATES: Readonly<Record<PluginState, InstanceState>> = {
  pending: 'pending',
  running: 'running',
  stopped: 'stopped',
  failed: 'stopped',
  ending: 'shutting-down',
};

const REASON_CODES: Readonly<Partial<Record<PluginState, string>>> = {
  stopped: PLUGIN_STOPPED_CODE,
  failed: PLUGIN_FAILED_CODE,
};

/** An instance in Holdfast's terms, together with its plugin's own description. */
export interface PluginInstance extends InstanceDescription {
  readonly provider: NonNullable<InstanceDescription['provider']>;
  readonly said: PluginDescription;
}

/**
 * The instances of a listing that carry this control plane's tag; a plugin may ignore the filter. Of several instances with one order's
 * tag, the member is the one on record (`recorded` has the plugin's IDs by member), or else the first. The others get IDs of their own.
 */
export const ownPluginInstances = (
  { descriptions, scope }: ParsedPluginListing,
  { plugin, stack }: { readonly plugin: string; readonly stack: string },
  recorded: ReadonlyMap<InstanceId, string>,
): readonly PluginInstance[] => {
  const holders = new Map(recorded);
  return descriptions
    .filter(({ Tags }) => Tags[STACK_TAG] === stack)
    .map((said) => {
      const { ID, Tags: tags, State = 'running', Reason, Address } = said;
      const token = tags[ORDER_TAG] || undefined;
      const member = token === undefined ? undefined : memberIdOfOrderToken(token);
      if (member !== undefined && !holders.has(member)) holders.set(member, ID);
      const code = REASON_CODES[State];
      return {
        id: member !== undefined && holders.get(member) === ID ? member : unmanagedIdOf(ID),
        state: STATES[State],
        tags,
        launchedAt: Date.parse(tags[ORDERED_AT_TAG] ?? '') || 0,
        ...(token === undefined ? {} : { token: orderId(token) }),
        ...(Address === undefined ? {} : { privateIp: Address }),
        ...(code === undefined
          ? {}
          : { stateReason: { code, message: Reason || `${plugin} says ${State}` } }),
        provider: { plugin, id: ID, ...(scope === undefined ? {} : { scope }) },
        said,
      };
    });
};
