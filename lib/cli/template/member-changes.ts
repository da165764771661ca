import type { Json } from '../../core/base/json.js';
import { areEqualAtPath, getAtPath, keysAtPath } from '../../core/base/json-path.js';
import { formatPlaceholdersForDisplay } from './references.js';

/** How a commit changes a group's pets (instances with a fixed identity), as far as the old and new config show it. */
export type MemberChanges = {
  /** The logical IDs whose instances are terminated. */
  readonly leave: readonly string[];
  readonly come: readonly string[];
  /** The logical IDs that stay, and get another network interface. */
  readonly move: readonly string[];
  /** The volumes that no member uses afterwards. */
  readonly volumesLeft: readonly { readonly logicalId: string; readonly name: string }[];
};

const VOLUMES = ['Instance', 'Properties', 'Volumes'];
const interfaceOf = (logicalId: string) => ['Instance', 'Properties', 'NetworkInterfaceIds', logicalId];

const logicalIdsOf = (properties: Json): readonly string[] =>
  [getAtPath(properties, ['Allocation', 'LogicalIDs']) ?? []].flat().map(String);

export function memberChanges(before: Json, after: Json): MemberChanges {
  const [was, is] = [logicalIdsOf(before), logicalIdsOf(after)];
  const names = keysAtPath([after], VOLUMES);
  return {
    leave: was.filter((id) => !is.includes(id)).map(formatPlaceholdersForDisplay),
    come: is.filter((id) => !was.includes(id)).map(formatPlaceholdersForDisplay),
    move: is
      .filter((id) => was.includes(id) && !areEqualAtPath(before, after, interfaceOf(id)))
      .map(formatPlaceholdersForDisplay),
    volumesLeft: was.flatMap((id) =>
      keysAtPath([before], VOLUMES)
        .filter((name) => !is.includes(id) || !names.includes(name))
        .map((name) => ({ logicalId: formatPlaceholdersForDisplay(id), name })),
    ),
  };
}

export const memberChangeLines = ({ leave, come, move, volumesLeft }: MemberChanges): readonly string[] =>
  Object.entries({
    'Members that leave, and are terminated': leave,
    'New members, which get no volume of another member': come,
    'Members that are replaced on another network interface': move,
    'Volumes that stay behind, with their data': volumesLeft.map((it) => `${it.name} of ${it.logicalId}`),
  }).flatMap(([title, items]) => (items.length === 0 ? [] : `${title}: ${items.join(', ')}`));
