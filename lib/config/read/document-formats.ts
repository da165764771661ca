import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import { type DocumentMistake, quotedValue, unknownKeyMistake } from '../../core/text/schema-issues.js';
import { isGroupKey } from '../misplaced-keys.js';

/** One group of a document in any format, before validation. */
export interface UnvalidatedGroup {
  readonly id: Json | undefined;
  readonly idPath: DocumentPath;
  readonly properties: Json | undefined;
  /** The path of the group's `Properties` in the document, or where they would be if they are missing. */
  readonly path: DocumentPath;
  readonly warnings?: readonly string[];
}

export interface ExtractedGroups {
  readonly groups: readonly UnvalidatedGroup[];
  readonly mistakes: readonly DocumentMistake[];
}

const FORMS =
  'must be {"groups": {"<id>": {"Properties": {…}}}}, {"ID", "Properties"}, [{"Plugin": "group", "Properties": {"ID", "Properties"}}] or {"kind": "group", "metadata": {"name"}, "properties"}';

/** Finds the groups in a document of any of the accepted forms, which all mean the same. */
export const extractGroups = (document: Json): ExtractedGroups => {
  if (Array.isArray(document)) {
    if (document.length === 0) return wrong([], 'names no group');
    return together(document.map((item: Json, index) => single(item, [index])));
  }
  if (isJsonObject(document) && has(document, 'groups')) return byId(document);
  return single(document, []);
};

/**
 * Finds a key regardless of case, as Go does: `id` matches `ID`. That is safe outside a group's Properties, where
 * nothing is hashed.
 */
const keyOf = (object: JsonObject, name: string): string =>
  Object.hasOwn(object, name)
    ? name
    : (Object.keys(object).find((key) => key.toLowerCase() === name.toLowerCase()) ?? name);

const has = (object: JsonObject, name: string): boolean => Object.hasOwn(object, keyOf(object, name));

const unknownKeys = (
  value: JsonObject,
  known: readonly string[],
  path: DocumentPath,
): readonly DocumentMistake[] => {
  const taken = known.map((name) => keyOf(value, name));
  return Object.keys(value)
    .filter((key) => !taken.includes(key))
    .map((key) =>
      isGroupKey(key) && known.some((name) => name.toLowerCase() === 'properties')
        ? {
            path: [...path, key],
            message: `unknown key ${quotedValue(key)}; it belongs in the group's Properties`,
          }
        : unknownKeyMistake([...path, key], key, known),
    );
};

const byId = (document: JsonObject): ExtractedGroups => {
  const key = keyOf(document, 'groups');
  const groups = document[key];
  const strays = unknownKeys(document, ['groups', '$schema'], []);
  if (!isJsonObject(groups)) return withMore(wrong([key], unlike('must be an object', groups)), strays);
  if (Object.keys(groups).length === 0) return withMore(wrong([key], 'names no group'), strays);
  return withMore(
    together(
      Object.entries(groups).map(([id, group]): ExtractedGroups => {
        const path = [key, id];
        if (!isJsonObject(group)) return wrong(path, unlike('must be {"Properties": {…}}', group));
        return {
          groups: [{ id, idPath: path, ...propertiesOf(group, path) }],
          mistakes: unknownKeys(group, ['Properties'], path),
        };
      }),
    ),
    strays,
  );
};

const propertiesOf = (
  group: JsonObject,
  path: DocumentPath,
): Pick<UnvalidatedGroup, 'properties' | 'path'> => {
  const key = keyOf(group, 'Properties');
  return { properties: group[key], path: [...path, key] };
};

const single = (document: Json, path: DocumentPath): ExtractedGroups => {
  if (!isJsonObject(document)) return wrong(path, `${FORMS}, not ${quotedValue(document)}`);
  if (has(document, 'kind') || has(document, 'metadata')) return v1(document, path);
  if (has(document, 'Plugin')) return listed(document, path);
  if (has(document, 'ID') || has(document, 'Properties')) return plain(document, path);
  const keys = Object.keys(document).filter((key) => key !== '$schema');
  const strays = unknownKeys(document, ['groups', 'ID', 'Properties', 'kind', '$schema'], path);
  return keys.length === 0 ? wrong(path, FORMS) : { groups: [], mistakes: strays };
};

/** Reads a group in the format `{"ID": …, "Properties": …}`. */
const plain = (document: JsonObject, path: DocumentPath): ExtractedGroups => {
  const id = keyOf(document, 'ID');
  return {
    groups: [{ id: document[id], idPath: [...path, id], ...propertiesOf(document, path) }],
    mistakes: unknownKeys(document, ['ID', 'Properties', '$schema'], path),
  };
};

/** `{"Plugin": "group", "Properties": {"ID": …, "Properties": …}}`, an item of InfraKit's list. */
const listed = (document: JsonObject, path: DocumentPath): ExtractedGroups => {
  const mistakes = unknownKeys(document, ['Plugin', 'Properties', '$schema'], path);
  const plugin = keyOf(document, 'Plugin');
  if (document[plugin] !== 'group') {
    return wrong([...path, plugin], unlike('must be "group"', document[plugin]));
  }
  const { properties: inner, path: here } = propertiesOf(document, path);
  if (!isJsonObject(inner))
    return withMore(wrong(here, unlike('must be {"ID", "Properties"}', inner)), mistakes);
  return withMore(plain(inner, here), mistakes);
};

const V1_REFUSED: Readonly<Record<string, string>> = {
  template: 'templates are not evaluated; write the result out',
  options: 'options of a controller have no meaning here; remove them',
  depends: 'groups do not depend on each other; remove it',
};

const V1_KEYS = ['kind', 'version', 'metadata', 'properties', '$schema', ...Object.keys(V1_REFUSED)];

/** Reads a group in the format `{kind: group, metadata: {name, tags}, properties}`. A null counts as a key that is not set. */
const v1 = (document: JsonObject, path: DocumentPath): ExtractedGroups => {
  const at = (name: string) => ({
    path: [...path, keyOf(document, name)],
    value: document[keyOf(document, name)] ?? undefined,
  });
  const mistakes = [...unknownKeys(document, V1_KEYS, path)];
  for (const [key, message] of Object.entries(V1_REFUSED)) {
    if (at(key).value !== undefined) mistakes.push({ path: at(key).path, message });
  }
  const [kind, version, metadata] = [at('kind'), at('version'), at('metadata')];
  if (kind.value !== 'group') {
    mistakes.push({ path: kind.path, message: unlike('must be "group"', kind.value) });
  }
  if (version.value !== undefined && typeof version.value !== 'string') {
    mistakes.push({ path: version.path, message: unlike('must be text', version.value) });
  }
  if (!isJsonObject(metadata.value)) {
    return withMore(
      wrong(metadata.path, unlike('must be {"name": "<id of the group>"}', metadata.value)),
      mistakes,
    );
  }
  mistakes.push(...unknownKeys(metadata.value, ['name', 'tags'], metadata.path));
  const name = keyOf(metadata.value, 'name');
  const tags = metadata.value[keyOf(metadata.value, 'tags')] ?? {};
  if (!isJsonObject(tags)) {
    const message = unlike('must be an object of texts', tags);
    mistakes.push({ path: [...metadata.path, keyOf(metadata.value, 'tags')], message });
  }
  return {
    groups: [
      {
        id: metadata.value[name],
        idPath: [...metadata.path, name],
        ...propertiesOf(document, path),
        ...(isJsonObject(tags) && Object.keys(tags).length > 0 ? { warnings: [TAGS] } : {}),
      },
    ],
    mistakes,
  };
};

/** The warning for `metadata.tags`, which InfraKit ignores too. */
const TAGS =
  'metadata.tags: no instance gets them, as with InfraKit; tags of the instances are Instance.Properties.Tags';

/** The message for a value that is missing or breaks a rule. */
const unlike = (rule: string, value: Json | undefined): string =>
  value === undefined ? `is missing; it ${rule}` : `${rule}, not ${quotedValue(value)}`;

const wrong = (path: DocumentPath, message: string): ExtractedGroups => ({
  groups: [],
  mistakes: [{ path, message }],
});

const withMore = (declared: ExtractedGroups, more: readonly DocumentMistake[]): ExtractedGroups => ({
  groups: declared.groups,
  mistakes: [...more, ...declared.mistakes],
});

const together = (all: readonly ExtractedGroups[]): ExtractedGroups => ({
  groups: all.flatMap(({ groups }) => groups),
  mistakes: all.flatMap(({ mistakes }) => mistakes),
});
