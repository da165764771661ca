import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { groupId, logicalId, volumeId } from '../../lib/core/base/ids.js';
import { packedUserData } from '../../lib/core/spec/user-data.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import type { FlavorRegistry } from '../../lib/ports/flavor.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { releasedCode } from '../support/released.js';

const allocation = { kind: 'logicalIds', logicalIds: [logicalId('10.0.1.10')] } as const;
const context = { stack: 'us', group: groupId('store'), allocation, isStale: true };
const Init = Array.from(
  { length: 200 },
  (_, n) => `echo ${createHash('sha256').update(`${n}`).digest('hex')}`,
);

it.each([false, true])(
  'leaves as much user data for the Init of a cluster as 0.5.0 did (volumes: %s)',
  async (hasVolumes) => {
    const sizeWith = (flavors: FlavorRegistry) => {
      const { init } = flavors.find('cluster')?.prepare({ ...COMMANDS, Init }, context) ?? expect.fail();
      const disk = { volume: volumeId('vol-1'), letter: 'p', mount: '/data' };
      return packedUserData(hasVolumes ? flavors.withDisks([disk], init) : init).length;
    };
    expect(sizeWith(flavorRegistry())).toBeLessThanOrEqual(
      sizeWith((await releasedCode('0.5.0')).flavorRegistry()),
    );
  },
);
