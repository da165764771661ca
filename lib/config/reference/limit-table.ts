import { HISTORY_KEPT } from '../../core/revision/history.js';
import { MAX_USER_DATA_BYTES } from '../../core/spec/user-data.js';
import { inFigures } from '../../core/text/in-figures.js';
import { MAX_TAGS } from '../ec2/ec2-instance.js';
import { MAX_PETS, MAX_SIZE } from '../keys/allocation.js';
import { MAX_SCHEDULES } from '../keys/scaling.js';
import { MAX_LISTED } from '../keys/updating.js';
import { MAX_IN_GROUP } from '../keys/volumes.js';
import {
  MAX_DEPTH,
  MAX_GROUPS,
  MAX_GROUPS_BYTES,
  MAX_TEXT_BYTES,
  MAX_TOKENS,
  MAX_VALUES,
} from '../limits.js';
import type { Leaf } from './leaf-keys.js';

const ROWS: readonly (readonly [what: string, most: number, unit: string])[] = [
  ['Size of a document (file, upload or standard input)', MAX_TEXT_BYTES, 'bytes'],
  ['Groups in a document or a commit', MAX_GROUPS, ''],
  ['Total size of its groups, with YAML anchors expanded', MAX_GROUPS_BYTES, 'bytes'],
  ['Values in a document, with YAML anchors expanded', MAX_VALUES, ''],
  ['JSON or YAML tokens in a document', MAX_TOKENS, ''],
  ['Levels of nesting', MAX_DEPTH, ''],
  ['Instances of a group by `Size`', MAX_SIZE, ''],
  ['Instances of a group by `LogicalIDs`', MAX_PETS, ''],
  ['Volumes that a group declares: its logical IDs times its `Volumes`', MAX_IN_GROUP, ''],
  ['Items of `Checkpoints` and of `MaintenanceWindows`', MAX_LISTED, ''],
  ['Items of `Schedules`', MAX_SCHEDULES, ''],
  ['Size of a boot script or `UserData`, after packing', MAX_USER_DATA_BYTES, 'bytes'],
  ['User tags on an instance', MAX_TAGS, ''],
  ['Revisions that `group history` lists and `group rollback` can restore', HISTORY_KEPT, ''],
];

/** Every limit to documents and commits, from the constants and the schema that hold them. */
export const limitTable = (leaves: readonly Leaf[]): string => {
  const lists = new Map(
    leaves.flatMap(({ path, schema }) =>
      typeof schema.maxItems === 'number' && schema.maxItems < MAX_PETS ? [[path, schema.maxItems]] : [],
    ),
  );
  return [
    '| Limit | Maximum |',
    '|---|---|',
    ...ROWS.map(([what, most, unit]) => `| ${what} | ${inFigures(most)}${unit && ` ${unit}`} |`),
    ...[...lists].map(([path, most]) => `| Items of \`${path.split('.').at(-1)}\` | ${most} |`),
  ].join('\n');
};
