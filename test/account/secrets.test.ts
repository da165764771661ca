import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { isDenial } from './denial.js';
import { outcomesOf, readingScript } from './secrets.js';

const AWS = `aws() {
  case $6 in
    /open) echo not-a-real-secret ;;
    *:1) printf '\\nAn error occurred (ParameterVersionNotFound) when calling the GetParameter operation: no\\n' >&2 ;;
    *) printf '\\nAn error occurred (AccessDeniedException) when calling the GetParameter operation: kms:Decrypt\\n' >&2 ;;
  esac
}`;

it('tells a secret that was read from a refusal and from a deleted version', () => {
  const script = `${AWS}\n${readingScript('eu-west-1', ['/closed', '/open', '/open:1'])}`;
  const outcomes = outcomesOf(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout);
  expect([outcomes, isDenial(outcomes)]).toEqual(['refused, read, ParameterVersionNotFound', false]);
  expect(outcomesOf('')).toBe('no answer');
});
