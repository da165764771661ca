import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isClusterParameter } from '../../lib/core/cluster/parameter-names.js';
import { sourceFiles } from '../architecture/source-files.js';
import { nodeAuthoriser } from '../nodes/support/node-profile.js';

const FLAVORS = join(import.meta.dirname, '../../lib/flavors');

const scripts = readdirSync(FLAVORS, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.sh'))
  .map((file) => ({ file, code: readFileSync(join(FLAVORS, file), 'utf8').replace(/^ *#.*$/gm, '') }));

/** The names that a script's expression stands for, if it has a variable. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  '$Path/$role-token': ['manager-token', 'worker-token'],
  '$Path/managers/$Id': ['managers/i-0abc'],
  '$Path/ids/$Address': ['ids/10.0.1.20'],
  '$Path/ids/$place': ['ids/1'],
  '$Path/ids/$id': ['ids/254'],
  'zookeeper/remove.sh $Path/ids/$1': ['ids/i-0abc'],
  'node/certify.sh $Path/ids/$1': scripts.flatMap(({ code }) =>
    [...code.matchAll(/\bshare ([\w.]+)/g)].map(([, name]) => `ids/${name}`),
  ),
  '$(seat_of ': ['ids/167772436'],
};

it('deletes with a cluster every parameter that a script writes', () => {
  const written = scripts.flatMap(({ file, code }) =>
    [
      ...code.matchAll(/\b(?:put_parameter|put_secret|create_parameter|put_in_time|must_put) "([^"]+)"/g),
    ].flatMap(
      // A wrapper passes its arguments on.
      ([, name = '']) =>
        /^\$[@1]$/.test(name)
          ? []
          : (EXAMPLES[`${file} ${name}`] ?? EXAMPLES[name] ?? name.replace('$Path/', '')),
    ),
  );
  expect(written).toEqual(expect.arrayContaining(['ids/encryption', 'ids/ca.key', 'ids/stalled']));
  expect(written.filter((name) => !isClusterParameter(name))).toEqual([]);
});

describe('a real node of the tests', () => {
  const write = (name: string, more = {}) =>
    nodeAuthoriser(
      'Shop',
      () => 'node-db-member',
    )({
      principal: 'node/i-0abc',
      service: 'SSM',
      operation: 'PutParameter',
      input: { Name: `/holdfast/Shop/db/${name}`, ...more },
    });

  it('may write each parameter that an example names as its own', () => {
    const names = sourceFiles(['examples'], /\.yaml$/).flatMap(
      ({ text }) => text.match(/(?<=\$HOLDFAST_GROUP\/)ids\/[\w.-]+/g) ?? [],
    );
    expect(names).toContain('ids/mongodb-key');
    expect(names.filter((name) => write(name) !== 'allow')).toEqual([]);
  });

  it("may write a secret only with the control plane's key", () => {
    const KeyId = 'arn:aws:kms:eu-west-1:123456789012:key/0b1c';
    expect(write('ids/ca.key', { Type: 'SecureString', KeyId })).toBe('allow');
    expect(write('ids/ca.key', { Type: 'SecureString' })).toEqual({
      denied: expect.stringContaining('needs the control plane'),
    });
  });

  it('may write no other parameter that a destroy would keep', () => {
    expect(write('ids/unlisted')).toEqual({ denied: expect.stringContaining('no destroy would delete it') });
  });
});
