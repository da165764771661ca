import { expect, it } from 'vitest';
import { emptyNodeBackend } from '../../lib/local/ssm/commands.js';
import { aCloud } from '../local/a-cloud.js';
import { BELIEFS } from './beliefs.js';
import { type Asked, askOfInstances } from './questions.js';

it('measures ExpiresAfter on the local cloud, with the behaviour expected of AWS', async () => {
  const cloud = await aCloud();
  cloud.ssm.useNodes({ ...emptyNodeBackend, managed: () => [{ instanceId: 'i-2', pingStatus: 'Online' }] });
  const trail = { answers: {}, failures: [], skipped: [] };
  const asked = { clients: cloud.clients('tester'), stack: 'Try', trail } as unknown as Asked;
  await askOfInstances(asked, ['i-1', 'i-2']);
  expect(trail.answers).toEqual({ expiresAfterSeconds: 3_630 });
  expect(BELIEFS.find(({ name }) => name === 'ExpiresAfter')?.expected).toEqual({ is: 3_630 });
});
