import { readdirSync, readFileSync } from 'node:fs';
import { parseDocument } from '../../../lib/config/parse-document.js';
import { isJsonObject, type JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { withKey } from './schema-edits.js';

interface DataGroup {
  readonly ID: string;
  readonly Properties: JsonObject;
}

/** A group with volumes or a quorum. */
export interface Example {
  /** Its file below `examples`, and its ID. */
  readonly name: string;
  readonly group: DataGroup;
  /** The file's earlier groups with data, which it may need. */
  readonly before: readonly DataGroup[];
}

const FOLDER = new URL('../../../examples/', import.meta.url);

/** These need a Docker engine, or the cluster or the backup of another file. */
const NOT_ALONE = ['etcd-docker.yaml', 'tasks/join.yaml', 'tasks/postgres-drill.yaml'];

/** The law is about defaults, so `Protect` is removed. A rollout that does not dwell on each member saves time. */
const unguarded = (properties: JsonObject): JsonObject => ({
  ...withKey(properties, 'Protect', undefined),
  Updating: withKey(properties.Updating, 'Duration', '0s'),
});

const examplesIn = (file: string): readonly Example[] => {
  const flavors = flavorRegistry();
  const parsed = parseDocument(readFileSync(new URL(file, FOLDER), 'utf8'), { file, flavors });
  if (!parsed.ok) throw new Error(`${file} is invalid`);
  const groups = parsed.groups.flatMap(({ id, properties, spec: { flavor, allocation, instance } }) => {
    const hasData =
      Object(instance.properties).Volumes ??
      flavors.find(flavor.plugin)?.quorum(flavor.properties, allocation);
    return hasData && isJsonObject(properties) ? { ID: id, Properties: unguarded(properties) } : [];
  });
  return groups.map((group, at) => ({ name: `${file} ${group.ID}`, group, before: groups.slice(0, at) }));
};

export const EXAMPLES: readonly Example[] = ['', 'tasks/']
  .flatMap((folder) => readdirSync(new URL(folder, FOLDER)).map((file) => `${folder}${file}`))
  .filter((file) => /\.(?:json|yaml)$/.test(file) && !NOT_ALONE.includes(file))
  .flatMap(examplesIn);
