import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { groupId, logicalId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { shellFile } from '../../lib/flavors/shell-file.js';

const KEY = 'arn:aws:kms:eu-west-1:123456789012:key/0b1c';
const NODE = ['node', 'secret']
  .map((it) => shellFile(import.meta.url, `../../lib/flavors/node/${it}.sh`))
  .join('\n');

/** What a node sends to Systems Manager. */
const sent = (commands: string): unknown => {
  const script = [NODE, 'ssm() { echo "$2" >&2; }', commands].join('\n');
  return JSON.parse(spawnSync('bash', ['-s'], { input: script, encoding: 'utf8' }).stderr);
};

it("nodes put secrets under the control plane's key, and other parameters under none", () => {
  const written = { Name: '/a', Value: 'b', Overwrite: true };
  // Parameter Store refuses an empty key, so a script that has lost its setting writes no secret under `aws/ssm`.
  expect(sent('put_secret /a b')).toEqual({ ...written, Type: 'SecureString', KeyId: '' });
  expect(sent(`SecretsKey='${KEY}'; put_secret /a b`)).toEqual({
    ...written,
    Type: 'SecureString',
    KeyId: KEY,
  });
  expect(sent(`SecretsKey='${KEY}'; put_parameter /a b String`)).toEqual({ ...written, Type: 'String' });
});

it.each<[string, Json, boolean]>([
  ['swarm/manager', { Cluster: 'c' }, true],
  ['swarm/worker', { Cluster: 'c' }, false],
  ['kubernetes/manager', { Cluster: 'c' }, true],
  ['kubernetes/worker', { Cluster: 'c' }, false],
  ['zookeeper', {}, true],
])('the boot script of %s names the key if it writes secrets', (plugin, properties, writes) => {
  const address = logicalId('10.0.0.1');
  const allocation =
    plugin === 'zookeeper'
      ? ({ kind: 'logicalIds', logicalIds: [address] } as const)
      : ({ kind: 'size', size: 3 } as const);
  const context = { stack: 'us', group: groupId('g'), allocation };
  const initWith = (more: object) =>
    flavorRegistry()
      .find(plugin)
      ?.prepare(properties, { ...context, ...more }, address).init;
  expect(initWith({ secretsKey: KEY })?.includes(`\nSecretsKey='${KEY}'\n`)).toBe(writes);
});

describe('a manager of a swarm', () => {
  const script = (file: string) => shellFile(import.meta.url, `../../lib/flavors/swarm/${file}`);
  /** @returns the calls of a script that runs on stubs; the stored tokens are `stored-ROLE`. */
  const run = (code: string, { token = 'stored', mayWrite = true }) => {
    const stubs = `Path=/c; speak() { :; }; say() { echo "$*"; }; retry() { "\${@:2}"; }; lookup() { echo "stored-\${1:3:-6}"; }
      engine() { [ "$3" != --rotate ] || echo rotates >&3; echo "${token}-\${*: -1}"; }
      put_secret() { ${mayWrite} && echo "writes $1"; }; exec 3>&1`;
    const input = [script('swarm.sh'), stubs, code].join('\n');
    const { stdout, status } = spawnSync('bash', ['-s'], { input, encoding: 'utf8' });
    return { said: stdout.split('\n').filter(Boolean), status };
  };
  const restore = `${/^restore_tokens\(\) \{$.*?^\}$/ms.exec(script('recover.sh'))?.[0]}\nrestore_tokens`;

  it('writes in a recovery only the tokens that differ, and only warns if it cannot', () => {
    expect(run(restore, {})).toEqual({ said: [], status: 0 });
    expect(run(restore, { token: 'older' }).said).toEqual([
      'writes /c/manager-token',
      'writes /c/worker-token',
    ]);
    const warning = expect.stringMatching(/^warning: cannot write the \w+ token/);
    expect(run(restore, { token: 'older', mayWrite: false })).toEqual({
      said: [warning, warning],
      status: 0,
    });
  });

  it('rotates no token that it could not publish', () => {
    expect(run(script('rotate.sh'), {}).said).toContain('rotates');
    expect(run(script('rotate.sh'), { mayWrite: false })).toEqual({
      said: [expect.stringContaining('none was renewed')],
      status: 1,
    });
  });
});
