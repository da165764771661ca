import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { persistenceInFolder } from '../../../lib/local/disk/persist.js';
import { prepareStateFolder } from '../../../lib/local/disk/state-folder.js';
import { writeFailedError } from '../../../lib/local/disk/whole-file.js';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-state-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const write = (path: string, text: string) => {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), text);
};

/** As release 0.1.0 left it. */
const writeEarlier = () => {
  write('ec2.json', JSON.stringify({ schemaVersion: 1, world: {}, instances: [], books: [] }));
  for (const name of ['s3', 'ssm', 'sqs']) write(`${name}.json`, '[]');
  write('s3/0123456789abcdef0123456789abcdef', 'an object');
  write('dynamodb/CURRENT', 'MANIFEST-000002');
};

describe('the folder of a local cloud', () => {
  it('keeps its state in a folder of its own, beside files of the user’s', () => {
    write('s3/holiday.jpg', 'mine');
    write('ec2.json', '{"mine":true}');
    const state = prepareStateFolder(folder, false);
    writeFileSync(join(state, 'ssm.json'), '[]');
    expect(prepareStateFolder(folder, false)).toBe(state);
    expect(existsSync(join(state, 'ssm.json'))).toBe(true);
    expect(prepareStateFolder(folder, true)).toBe(state);
    expect(existsSync(join(state, 'ssm.json'))).toBe(false);
    expect(readFileSync(join(folder, 's3/holiday.jpg'), 'utf8')).toBe('mine');
    expect(readFileSync(join(folder, 'ec2.json'), 'utf8')).toBe('{"mine":true}');
  });

  it('is opened where an earlier release kept it', () => {
    writeEarlier();
    expect(prepareStateFolder(folder, false)).toBe(folder);
  });

  it('loses only what an earlier release wrote when it starts fresh', () => {
    writeEarlier();
    write('dynamodb.jsonl', '{"table":"holdfast"}');
    write('s3/holiday.jpg', 'mine');
    const state = prepareStateFolder(folder, true);
    expect(readdirSync(folder).sort()).toEqual(['local-cloud', 's3']);
    expect(readdirSync(join(folder, 's3'))).toEqual(['holiday.jpg']);
    expect(state).toBe(join(folder, 'local-cloud'));
  });

  it.each([false, true])('deletes nothing and names the folder when it is in doubt (fresh: %s)', (fresh) => {
    writeEarlier();
    write('ec2.json', '{"schemaVersion": 1, "wor');
    const before = readdirSync(folder);
    expect(() => prepareStateFolder(folder, fresh)).toThrow(`"${join(folder, 'ec2.json')}" is damaged`);
    expect(readdirSync(folder)).toEqual(before);
  });

  it("refuses a user's folder that has the same name as its own", () => {
    write('local-cloud/thesis.tex', 'mine');
    expect(() => prepareStateFolder(folder, true)).toThrow('nothing was deleted');
    expect(readFileSync(join(folder, 'local-cloud/thesis.tex'), 'utf8')).toBe('mine');
  });
});

describe('state that cannot be read or written', () => {
  const kept = { snapshot: () => ({ one: 1 }), restore: () => {} };

  it('reports a damaged file with a remedy, and leaves the file unchanged', () => {
    write('ssm.json', '[{"name": "/a"');
    expect(() => persistenceInFolder(folder).keep('ssm', kept)).toThrow(
      /ssm\.json" is damaged .*put back a copy of it, or start empty with --fresh/,
    );
    expect(readFileSync(join(folder, 'ssm.json'), 'utf8')).toBe('[{"name": "/a"');
  });

  it('advises to free up space when the disk is full', () => {
    const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    expect(writeFailedError('ssm.json', full).message).toContain('free up disk space and start again');
  });

  it('reports a failed write, and keeps the old content intact', () => {
    const told: string[] = [];
    const keeper = persistenceInFolder(folder, (error) => told.push(error.message)).keep('ssm', kept);
    keeper.flush();
    // The temporary file cannot be written.
    mkdirSync(join(folder, 'ssm.json.new'));
    expect(() => keeper.flush()).toThrow(/EISDIR.*fix that error and start again/);
    expect(told).toEqual([expect.stringContaining(join(folder, 'ssm.json'))]);
    expect(readFileSync(join(folder, 'ssm.json'), 'utf8')).toBe('{"one":1}');
  });
});
