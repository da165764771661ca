import { RECENT_REVISIONS_LISTED } from '../../core/revision/history.js';
import { MAX_USER_DATA_BYTES } from '../../core/spec/user-data.js';
import { formatThousands } from '../../core/text/in-figures.js';
import { MAX_USER_TAGS } from '../ec2/ec2-instance.js';
import { MAX_GROUP_SIZE, MAX_PETS } from '../keys/allocation.js';
import { MAX_SCHEDULES } from '../keys/scaling.js';
import { MAX_UPDATE_POLICY_LIST_ITEMS } from '../keys/updating.js';
import { MAX_VOLUMES_PER_GROUP } from '../keys/volumes.js';
import {
  MAX_CONFIG_TEXT_BYTES,
  MAX_DOCUMENT_VALUES,
  MAX_GROUPS,
  MAX_GROUPS_BYTES,
  MAX_LEXER_TOKENS,
  MAX_NESTING_DEPTH,
} from '../limits.js';
import type { SchemaLeaf } from './leaf-keys.js';

const ROWS: readonly (readonly [what: string, most: number, unit: string])[] = [
  ['Size of a document (file, upload or standard input)', MAX_CONFIG_TEXT_BYTES, 'bytes'],
  ['Groups in a document or a commit', MAX_GROUPS, ''],
  ['Total size of its groups, with YAML anchors expanded', MAX_GROUPS_BYTES, 'bytes'],
  ['Values in a document, with YAML anchors expanded', MAX_DOCUMENT_VALUES, ''],
  ['JSON or YAML tokens in a document', MAX_LEXER_TOKENS, ''],
  ['Levels of nesting', MAX_NESTING_DEPTH, ''],
  ['Instances of a group by `Size`', MAX_GROUP_SIZE, ''],
  ['Instances of a group by `LogicalIDs`', MAX_PETS, ''],
  ['Volumes that a group declares: its logical IDs times its `Volumes`', MAX_VOLUMES_PER_GROUP, ''],
  ['Items of `Checkpoints` and of `MaintenanceWindows`', MAX_UPDATE_POLICY_LIST_ITEMS, ''],
  ['Items of `Schedules`', MAX_SCHEDULES, ''],
  ['Size of a boot script or `UserData`, after packing', MAX_USER_DATA_BYTES, 'bytes'],
  ['User tags on an instance', MAX_USER_TAGS, ''],
  ['Revisions that `group history` lists and `group rollback` can restore', RECENT_REVISIONS_LISTED, ''],
];

/** Returns the Markdown table of all limits on documents and commits, from the constants and the schema that define them. */
export const limitsMarkdownTable = (leaves: readonly SchemaLeaf[]): string => {
  const lists = new Map(
    leaves.flatMap(({ path, schema }) =>
      typeof schema.maxItems === 'number' && schema.maxItems < MAX_PETS ? [[path, schema.maxItems]] : [],
    ),
  );
  return [
    '| Limit | Maximum |',
    '|---|---|',
    ...ROWS.map(([what, most, unit]) => `| ${what} | ${formatThousands(most)}${unit && ` ${unit}`} |`),
    ...[...lists].map(([path, most]) => `| Items of \`${path.split('.').at(-1)}\` | ${most} |`),
  ].join('\n');
};
