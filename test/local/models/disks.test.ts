import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { persistenceInFolder } from '../../../lib/local/disk/persist.js';
import { simulateDiskMounts } from '../../../lib/local/models/disks.js';
import { testFolder } from '../../support/test-folder.js';

it.each([
  [true, 0],
  [false, 2],
])('remembers across a restart whether a first boot mounted its disk (%s)', (mounted, shutdowns) => {
  const directory = mkdtempSync(join(testFolder(), 'disks-'));
  const instance = {
    id: 'i-1',
    state: 'running',
    userData: btoa("Flavor='disks'\nDisks='vol-1:sdf:/data:old'"),
  };
  const ec2 = { onBoot: vi.fn(), onEnd: vi.fn(), onAttached: vi.fn(), others: { shutDown: vi.fn() } };
  for (const boots of [1, 2]) {
    const { keep, stop } = persistenceInFolder(directory);
    simulateDiskMounts({ ec2: Object(ec2), keep });
    for (let boot = 0; boot < boots; boot += 1) ec2.onBoot.mock.lastCall?.[0](instance);
    if (mounted) ec2.onAttached.mock.lastCall?.[0]({ id: 'vol-1', holds: 'data' }, instance);
    stop();
  }
  expect(ec2.others.shutDown).toHaveBeenCalledTimes(shutdowns);
});
