import type { Json, JsonObject } from '../../core/base/json.js';

/** A setting of an Auto Scaling group that the imported config document omits or changes. */
export interface OmittedSetting {
  /** AWS's name for the setting. */
  readonly setting: string;
  /** The behaviour that applies instead, or the user's next step. */
  readonly why: string;
}

/** Keys for the imported config document, with the related Auto Scaling settings that could not be translated. */
export interface TranslatedAsgSettings {
  readonly keys: JsonObject;
  readonly left: readonly OmittedSetting[];
}

/** Returns an omitted setting for each row whose condition holds. */
export const applicableOmittedSettings = (
  ...rows: readonly (readonly [isSet: boolean, setting: string, why: string])[]
): readonly OmittedSetting[] => rows.flatMap(([isSet, setting, why]) => (isSet ? [{ setting, why }] : []));

/** The remarks whose condition holds. */
export const applicableRemarks = (
  ...rows: readonly (readonly [holds: boolean, remark: string])[]
): readonly string[] => rows.flatMap(([holds, remark]) => (holds ? [remark] : []));

/** Names the items of a list that do not fit into a document. */
export const noteItemsOverListLimit = (
  setting: string,
  all: readonly string[],
  most: number,
): readonly OmittedSetting[] =>
  applicableOmittedSettings([
    all.length > most,
    `${setting}: ${all.slice(most).join(', ')}`,
    `a document takes ${most}, so the first ${most} are in it`,
  ]);

/** Converts a structure of the SDK to JSON, without the empty strings, lists and structures that AWS returns for unset fields. */
export const withoutEmptyValues = (structure: object): JsonObject => {
  const prune = (key: string, value: Json): Json | undefined => {
    // `NoDevice: ""` is how EC2 leaves out a device.
    if (value === '') return key === 'NoDevice' ? value : undefined;
    if (typeof value !== 'object' || value === null) return value;
    const kept = Array.isArray(value) ? value.filter((item) => item !== undefined) : value;
    return Object.keys(kept).length === 0 ? undefined : kept;
  };
  return JSON.parse(JSON.stringify(structure), prune) ?? {};
};

/** Only the keys that have a value. */
export const withoutUndefinedKeys = (keys: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(keys).filter(([, value]) => value !== undefined));

/** The longest duration that a document takes. */
const YEAR_SECONDS = 366 * 86_400;

/** Formats a duration for a document, such as `90s` or `1h30m`, up to a year. */
export const toDocumentDuration = (wanted: number): string => {
  const seconds = Math.min(YEAR_SECONDS, wanted);
  const parts = [
    [Math.floor(seconds / 3600), 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  return parts.flatMap(([count, unit]) => (count > 0 ? [`${count}${unit}`] : [])).join('') || '0s';
};
