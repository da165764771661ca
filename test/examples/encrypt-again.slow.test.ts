import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const KEY = 'arn:aws:kms:eu-west-1:123456789012:key/0b1c';
const NAME = '/holdfast/Shop/swarm/worker-token';
const VALUE = 'line "one"\n\\two $HOME\n';

/**
 * Parameter Store with one parameter. The file `history` has a line `KEY VALUE` for each version, with the value as JSON. The command
 * `$BEFORE_n` runs before the nth write, as another writer would.
 */
const AWS = `#!/bin/bash
cd "$STORE" || exit
echo "$*" >>calls
refuse() { echo "An error occurred ($1): $2" >&2; exit 254; }
case $2 in
  get-parameter)
    [ -s history ] || refuse ParameterNotFound
    mapfile -t all <history
    at=\${#all[@]}
    [[ $4 != *:* ]] || at=\${4##*:}
    echo "{\\"Parameter\\": {\\"Version\\": $at, \\"Value\\": \${all[at - 1]#* }}}" ;;
  put-parameter)
    echo >>writes; mapfile writes <writes
    before=BEFORE_\${#writes[@]}; eval "\${!before}"
    { read -r type; read -r line; } < <(jq -r '.Type, "\\(.KeyId) \\(.Value | tojson)"' "\${4#file://}")
    [ "$type" != null ] || [ -z "$NEEDS_TYPE" ] || refuse ValidationException 'KeyId is required for SecureString type parameter only.'
    [ "$type" != null ] || [ -s history ] || refuse ValidationException 'A parameter type is required when you create a parameter.'
    echo "$line" >>history; mapfile all <history
    echo "{\\"Version\\": \${#all[@]}}" ;;
  delete-parameter) rm history ;;
esac`;

/** Stands for `holdfast doctor --json`: its first answer is the test's, and its second says whether the history is closed. */
const NODE = `#!/bin/bash
cd "$STORE" || exit
echo "\${*:2}" >>doctor
[ -e asked ] || { : >asked; cat report; exit 1; }
tail -n 100 history 2>/dev/null | grep -q ^aws && status=failed || status=ok
echo "{\\"checks\\": [{\\"check\\": \\"secrets\\", \\"status\\": \\"$status\\", \\"message\\": \\"checked\\"}]}"`;

const SECRETS = {
  check: 'secrets',
  status: 'failed',
  subject: 'secrets',
  message: 'open',
  key: KEY,
  open: [NAME],
};
const rotate = (value: string) => `echo 'aws/ssm "${value}"' >>history`;

function run(env: Record<string, string> = {}, checks: readonly object[] = [SECRETS]) {
  const store = mkdtempSync(join(tmpdir(), 'encrypt-again-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const at = (name: string) => join(store, name);
  mkdirSync(at('tmp'));
  for (const [name, text] of Object.entries({ aws: AWS, node: NODE }))
    writeFileSync(at(name), text, { mode: 0o755 });
  writeFileSync(at('history'), `aws/ssm ${JSON.stringify(VALUE)}\n`);
  writeFileSync(at('report'), JSON.stringify({ checks }));
  const { status, stdout, stderr } = spawnSync(
    'bash',
    ['examples/encrypt-again.sh', 'Shop', '--region', 'eu-west-1'],
    {
      env: { PATH: `${store}:${process.env.PATH}`, STORE: store, TMPDIR: at('tmp'), ...env },
      encoding: 'utf8',
    },
  );
  const linesOf = (name: string) =>
    readdirSync(store).includes(name) ? readFileSync(at(name), 'utf8').split('\n').slice(0, -1) : [];
  expect(readdirSync(at('tmp'))).toEqual([]);
  const history = linesOf('history');
  return {
    status,
    said: stdout + stderr,
    history,
    kept: new Set(history.slice(-100)),
    calls: linesOf('calls'),
    doctor: linesOf('doctor'),
  };
}

const closed = (value: string) => new Set([`${KEY} ${JSON.stringify(value)}`]);

it('writes the same value until no kept version has the AWS managed key, and shows it nowhere', () => {
  const { status, said, history, kept, calls, doctor } = run();
  expect([status, history.length, kept]).toEqual([0, 101, closed(VALUE)]);
  expect(said).toBe(`${NAME}: closed\nok: checked\n`);
  expect(calls.filter((it) => it.includes('two') || !it.endsWith('--region eu-west-1'))).toEqual([]);
  expect(doctor).toEqual(Array(2).fill('doctor --json --stack Shop --region eu-west-1'));
});

it('continues with the value of each rotation, also behind a repeated call of its own', () => {
  const { status, kept } = run({
    BEFORE_2: rotate('second'),
    BEFORE_3: `${rotate('third')}; ${rotate('fourth')}; echo '${KEY} "second"' >>history`,
  });
  expect([status, kept]).toEqual([0, closed('fourth')]);
});

/** These stories end the script early, at the given write. */
const DENIED = 'refuse AccessDeniedException';

it("keeps the value of a new cluster's parameter that has the version that it read", () => {
  const { history } = run({ BEFORE_1: `rm history; ${rotate('new')}`, BEFORE_3: DENIED });
  expect(history.at(-1)).toBe(`${KEY} "new"`);
});

it('never recreates a deleted parameter', () => {
  expect(run({ BEFORE_3: 'rm history' })).toMatchObject({
    status: 0,
    history: [],
    said: expect.stringContaining('deleted meanwhile'),
  });
});

it('leaves a parameter deleted if Parameter Store needs the type with a key', () => {
  expect(run({ NEEDS_TYPE: '1', BEFORE_4: DENIED }).history).toHaveLength(3);
  expect(run({ NEEDS_TYPE: '1', BEFORE_4: 'rm history' })).toMatchObject({ status: 0, history: [] });
});

it('restores a rotated value before it obeys a signal', () => {
  const { status, said, history } = run({ BEFORE_2: `${rotate('second')}; kill -TERM $PPID` });
  expect([status, history.at(-1)]).toEqual([1, `${KEY} "second"`]);
  expect(said).toContain('run it again');
});

it('says so if it cannot restore a rotated value', () => {
  const { status, said } = run({ BEFORE_2: rotate('second'), BEFORE_3: DENIED });
  expect(status).toBe(1);
  expect(said).toMatch(/outdated value: write the value that preceded version 4 again.*AccessDenied/);
});

it.each([
  ['a role without KMS', { check: 'secret-role', status: 'failed', message: 'lacks kms:Decrypt' }],
  [
    'a role that it could not check',
    { check: 'secret-role', status: 'not checked', message: 'AccessDenied' },
  ],
  ['unknown groups', { check: 'stack', status: 'not checked', message: 'its groups could not be read' }],
  ['a deployment', { check: 'stack', status: 'warning', message: 'is UPDATE_IN_PROGRESS' }],
  ['a disabled key', { check: 'secrets', status: 'failed', message: 'is Disabled' }],
])('does not start while doctor finds %s', (_, check) => {
  expect(run({}, [check, SECRETS])).toMatchObject({
    status: 1,
    calls: [],
    said: expect.stringContaining(check.message),
  });
});

it('does not start before the upgrade', () => {
  const said = expect.stringContaining('deploy this release first');
  expect(run({}, [{ ...SECRETS, key: undefined }])).toMatchObject({ status: 1, calls: [], said });
});
