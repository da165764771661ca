import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { LOCAL_INSTANCE_PLUGINS } from '../core/spec/instance-plugin.js';
import { nearestSpelling } from '../core/text/nearest.js';
import {
  commaListText,
  type DocumentMistake,
  quotedValue,
  schemaMistakes,
} from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { pluginSchema } from './group-schema.js';

/** Validates the keys `Plugin` and `Properties`. `name` is undefined if `Plugin` is malformed. */
export const pluginMistakes = (
  key: 'Instance' | 'Flavor',
  value: Json | undefined,
): { readonly name?: string; readonly mistakes: readonly DocumentMistake[] } => {
  if (value === undefined) return { name: '', mistakes: [] };
  if (!isJsonObject(value)) {
    return { mistakes: [{ path: [key], message: `must be an object, not ${quotedValue(value)}` }] };
  }
  const parsed = pluginSchema.safeParse(value);
  const wrong = (parsed.success ? [] : parsed.error.issues).filter(
    ({ path }) => path[0] !== 'Plugin' || value.Plugin !== undefined,
  );
  const mistakes = schemaMistakes(wrong, value, () => PLUGIN_KEYS).map((mistake) => ({
    ...mistake,
    path: [key, ...mistake.path],
  }));
  const name = value.Plugin === undefined ? '' : value.Plugin;
  return typeof name === 'string' ? { name, mistakes } : { mistakes };
};

const PLUGIN_KEYS: Json = { properties: { Plugin: {}, Properties: {} } };

/** Returns the mistake for an unknown plugin. The message is InfraKit's up to the colon. */
export const pluginNotFoundMistake = (
  kind: 'Instance' | 'Flavor',
  name: string,
  known: readonly string[],
): DocumentMistake => {
  const local = kind === 'Instance' ? nearestSpelling(`instance-${name}`, LOCAL_INSTANCE_PLUGINS) : undefined;
  const meant = name === '' ? undefined : (nearestSpelling(name, known) ?? local);
  const hint = meant === undefined ? '' : `did you mean ${quotedValue(meant)}? `;
  const problem = name === '' ? 'no plugin is named' : `no ${kind.toLowerCase()} plugin ${quotedValue(name)}`;
  const shown = quotedValue(name).slice(1, -1);
  return {
    path: [kind, 'Plugin'],
    message: `Failed to find ${kind} plugin '${shown}':${problem}; ${hint}known: ${commaListText(known)}`,
  };
};

/**
 * Reports a name that is close to a built-in flavor's. It would otherwise pass as a plugin, which only a control plane
 * can check.
 */
export const misspelledFlavorMistakes = (
  { Flavor }: JsonObject,
  { known, find }: Pick<FlavorRegistry, 'known' | 'find'>,
): readonly DocumentMistake[] => {
  const { name = '' } = pluginMistakes('Flavor', Flavor);
  return isFlavorPlugin(name, { known, find }) && nearestSpelling(name, known) !== undefined
    ? [pluginNotFoundMistake('Flavor', name, known)]
    : [];
};

/** Whether the name is that of a third-party flavor. */
export const isFlavorPlugin = (
  name: string,
  { known, find }: Pick<FlavorRegistry, 'known' | 'find'>,
): boolean => find(name)?.name === name && !known.includes(name);
