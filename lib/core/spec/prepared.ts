import { contentHash } from '../base/content-hash.js';
import type { LogicalId } from '../base/ids.js';
import type { PluginSpec, PreparedFlavorOutput, PreparedFlavorOutputs } from './group-spec.js';

export interface FlavorToPrepare {
  readonly flavor: PluginSpec;
  /** The pet's logical ID; absent for cattle, which are prepared once for all. */
  readonly slot?: LogicalId | undefined;
}

const keyOf = ({ flavor: { plugin, properties }, slot }: FlavorToPrepare): string =>
  contentHash([plugin, properties, slot ?? null]).slice(0, 32);

/** The boot script and tags prepared for a flavor and logical ID; `undefined` when there are none. */
export const preparedOutputFor = (
  pins: PreparedFlavorOutputs | undefined,
  place: FlavorToPrepare,
): { readonly init: string; readonly tags: Readonly<Record<string, string>> } | undefined => {
  const pin = pins?.by[keyOf(place)];
  return pin && { init: pins?.inits[pin.init] ?? '', tags: pin.tags };
};

/** Builds the stored outputs of flavor plugins for exactly these flavors and logical IDs. */
export const buildPreparedFlavorOutputs = (
  all: readonly (FlavorToPrepare & { readonly prepared: PreparedFlavorOutput })[],
): PreparedFlavorOutputs => {
  const inits: Record<string, string> = {};
  const by: Record<string, PreparedFlavorOutput> = {};
  for (const { prepared, ...place } of all) {
    const init = contentHash(prepared.init).slice(0, 32);
    inits[init] = prepared.init;
    by[keyOf(place)] = { init, tags: prepared.tags };
  }
  return { inits, by };
};
