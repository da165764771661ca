import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

/** A stub of the AWS CLI that logs each call, checks the syntax of the user data, and fails the waiter `$FAILS`. */
const STUB = `aws() {
  echo "call $2" >&2
  case $2 in
    run-instances) bash -n <<<"$8" && echo "$8" >&2 && echo i-1 ;;
    create-image) echo ami-1 ;;
    wait) [ "$3" != "$FAILS" ] ;;
  esac
}`;

const build = (software: string, FAILS = '') =>
  spawnSync('bash', ['-c', `${STUB}; . examples/debian-image.sh ${software}`], {
    env: { PATH: process.env.PATH, FAILS },
    encoding: 'utf8',
  });

it.each(['', 'nomad', 'vault', 'kubernetes', 'kubernetes 1.35'])(
  'builds an image with "%s", and terminates its instance',
  (software) => {
    const { status, stdout, stderr } = build(software);
    expect([status, stdout]).toEqual([0, 'ami-1\n']);
    expect(stderr).toMatch(new RegExp(`ssm-agent.*${software}.*poweroff.*call terminate-instances\\n$`, 's'));
  },
);

it('creates no image if the setup fails, and launches nothing for a missing script', () => {
  const { status, stdout, stderr } = build('', 'instance-stopped');
  expect([status, stdout]).toEqual([1, '']);
  expect(stderr).toMatch(/did not finish.*call terminate-instances/s);
  expect(build('missing.sh')).toMatchObject({ status: 1, stderr: expect.not.stringContaining('call ') });
});
