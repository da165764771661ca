import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lockDirectory, refuseLockedDirectory } from './lock-directory.js';

/** The subfolder of the user's folder that holds only Holdfast's files. */
const OWN = 'local-cloud';
/** This file marks a folder as Holdfast's. */
const MARKER = 'holdfast-state.json';

/** The file that holds the DynamoDB tables. Tables in the format of dynalite, the emulator of earlier releases, are converted to it. */
const TABLES = 'dynamodb.jsonl';

/** The state files of earlier releases, which wrote them directly into the user's folder (the flat layout). */
const EARLIER_FILES = [
  ...['ec2', 's3', 'ssm', 'sqs', 'cloudwatch', 'states', 'elb', 'models', 'clock'].map((it) => `${it}.json`),
  TABLES,
  // These files are added to a folder with the flat layout when it is opened.
  'model-disks.json',
  ...[
    'ssm-documents',
    'ssm-commands',
    'ssm-invocations',
    'lambda-queue',
    'eventbridge-deliveries',
    'cloudwatch-points',
  ].map((it) => `${it}.jsonl`),
];

/**
 * Returns the folder with a local cloud's state: a subfolder of `directory`, or `directory` itself if it already has state in the
 * flat layout. `fresh` removes only files that are certainly Holdfast's.
 * @throws when a folder's owner is uncertain; nothing is deleted then.
 */
export function prepareStateFolder(directory: string, fresh: boolean): string {
  refuseLockedDirectory(directory);
  const own = join(directory, OWN);
  if (existsSync(join(own, MARKER))) {
    if (fresh) locked(own, () => removeAllIn(own));
    return own;
  }
  const earlier = earlierState(directory);
  if (earlier === 'ours' && !fresh) return directory;
  if (earlier === 'in doubt') {
    throw new Error(
      `"${directory}" looks like the folder of a local cloud, but "${join(directory, 'ec2.json')}" is damaged: put back a copy of that file, move the folder away, or choose another with --directory; nothing was deleted`,
    );
  }
  if (existsSync(own) && readdirSync(own).length > 0) {
    throw new Error(
      `"${own}" is not a local cloud's: move it away, or choose another folder with --directory; nothing was deleted`,
    );
  }
  if (earlier === 'ours') locked(directory, () => removeEarlier(directory));
  mkdirSync(directory, { recursive: true });
  // Only the user may read the folder, because it has the clusters' secrets as plain text.
  mkdirSync(own, { recursive: true, mode: 0o700 });
  writeFileSync(join(own, MARKER), `${JSON.stringify({ schemaVersion: 1 })}\n`);
  return own;
}

/**
 * Runs `act` with the folder locked.
 * @throws when another local cloud uses it.
 */
function locked(directory: string, act: () => void): void {
  const unlock = lockDirectory(directory);
  try {
    act();
  } finally {
    unlock();
  }
}

const removeAllIn = (own: string): void => {
  for (const name of readdirSync(own)) {
    if (name !== MARKER && name !== 'lock') rmSync(join(own, name), { recursive: true, force: true });
  }
};

/**
 * Whether a folder directly holds the state files of an earlier release. The answer is `ours` if `ec2.json` is a saved state of the
 * local cloud, and `in doubt` if only the other files look like Holdfast's.
 */
function earlierState(directory: string): 'ours' | 'none' | 'in doubt' {
  const file = join(directory, 'ec2.json');
  if (!existsSync(file)) return 'none';
  const kept = parsed(readFileSync(file, 'utf8'));
  const fields = typeof kept === 'object' && kept !== null ? Object.keys(kept) : [];
  if (['schemaVersion', 'world', 'instances', 'books'].every((name) => fields.includes(name))) return 'ours';
  const isBesideOurs =
    [TABLES, join('dynamodb', 'CURRENT')].some((name) => existsSync(join(directory, name))) &&
    existsSync(join(directory, 'ssm.json'));
  return isBesideOurs ? 'in doubt' : 'none';
}

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

/** The patterns of object versions and instance disks. A user's own files may be in the same folders. */
const EARLIER_CONTENTS: readonly (readonly [folder: string, ours: RegExp])[] = [
  ['s3', /^[0-9a-f]{32}(\.new)?$/],
  ['nodes', /^i-[0-9a-f]{17}$/],
];

function removeEarlier(directory: string): void {
  for (const [folder, ours] of EARLIER_CONTENTS) {
    const path = join(directory, folder);
    const names = existsSync(path) ? readdirSync(path) : [];
    for (const name of names) if (ours.test(name)) rmSync(join(path, name), { recursive: true, force: true });
    if (names.length > 0 && readdirSync(path).length === 0) rmdirSync(path);
  }
  const table = join(directory, 'dynamodb');
  if (existsSync(join(table, 'CURRENT'))) rmSync(table, { recursive: true, force: true });
  for (const name of EARLIER_FILES) rmSync(join(directory, name), { force: true });
}
