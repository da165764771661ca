import { expect, it } from 'vitest';
import { addStackFlagsToStepCommands } from '../../../lib/cli/target/address-steps.js';
import { chooseTarget } from '../../../lib/cli/target/target.js';

const ORIGIN = 'http://127.0.0.1:4600';
const KEYED = `${ORIGIN}/?key=secret`;

it.each([
  [{}, { HOLDFAST_URL: KEYED }, ORIGIN, 'secret'],
  [{ url: KEYED }, { HOLDFAST_URL: `${ORIGIN}/?key=old` }, ORIGIN, 'secret'],
  [{ url: ORIGIN }, { HOLDFAST_URL: KEYED }, ORIGIN, 'secret'],
  [{ url: 'http://127.0.0.1:4601' }, { HOLDFAST_URL: KEYED }, 'http://127.0.0.1:4601', undefined],
  [{ url: ORIGIN }, { HOLDFAST_URL: 'nonsense' }, ORIGIN, undefined],
])('sends a key only to its own origin: %j in %j', (given, env, url, key) => {
  expect(chooseTarget(given, env)).toEqual({ kind: 'local', url, key });
});

it('does not repeat the key of a wrong address', () => {
  expect(() => chooseTarget({ url: '127.0.0.1:4600/?key=secret' }, {})).toThrow('"127.0.0.1:4600/" is not');
});

it.each([
  [{ HOLDFAST_URL: KEYED }, 'holdfast thaw web'],
  [{}, `holdfast --url ${ORIGIN} thaw web`],
])('suggests commands without the key in %j', (env, Command) => {
  const where = { choices: [chooseTarget({ url: KEYED }, env)], stacks: ['local'], io: { env } };
  const step = { Kind: 'command', Text: 'thaw it', Command: 'holdfast thaw web' };
  expect(addStackFlagsToStepCommands(where, undefined, [step as never])).toMatchObject([{ Command }]);
});
