import { PutObjectCommand } from '@aws-sdk/client-s3';
import { describe, expect } from 'vitest';
import { completed } from '../../support/completed.js';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const KEY = 'groups/web.json';
const ALONE = { alone: true };
const web = (size: number) => JSON.stringify(cattle('web', size));

/** Uploads a version whose event is lost, and returns the function that delivers it with this sequencer. */
const withheld = async (world: World, Body: string, sequencer: string) => {
  const lost = world.faults.add({ kind: 'events', how: 'never', detailType: 'Object Created' });
  const put = new PutObjectCommand({ Bucket: world.plane.bucket, Key: KEY, Body });
  const { VersionId } = await world.cloud.clients('user').s3.send(put);
  world.faults.remove(lost);
  return () =>
    world.cloud.lambda.invoke(world.plane.functionName('config-uploaded'), {
      'detail-type': 'Object Created',
      detail: { object: { key: KEY, sequencer, 'version-id': VersionId } },
    });
};

describe('the order of uploads', () => {
  scenario(
    'commits the current version when the sequencers differ in length',
    async (world) => {
      // Padding on the right misorders the first pair, and padding on the left the second.
      const events = [];
      for (const [size, sequencer] of ['FF', '0100', '02'].entries()) {
        events.unshift(await withheld(world, web(size), sequencer));
        for (const deliver of events) await completed(world.clock, deliver);
        expect(await world.record('web')).toMatchObject({ declared: size, revision: size + 1 });
      }
      await world.settle('web');
    },
    ALONE,
  );

  scenario(
    'keeps a newer version that is committed while an older one is being written',
    async (world) => {
      const older = await withheld(world, web(2), 'FF');
      const stop = world.before(async ({ operation, input }) => {
        if (operation !== 'PutItem' || !JSON.stringify(input).includes('SPEC#')) return;
        stop();
        await (await withheld(world, web(1), '0100'))();
      });
      await completed(world.clock, older);
      expect(await world.record('web')).toMatchObject({ declared: 1, revision: 1 });
      expect(await world.result(KEY)).toMatchObject({ groups: [{ changed: true }] });
      await world.settle('web');
    },
    ALONE,
  );
});
