import { spawnSync } from 'node:child_process';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { volumeId } from '../../lib/core/base/ids.js';
import { packedUserData } from '../../lib/core/spec/user-data.js';
import { prependVolumeMountsToScript } from '../../lib/flavors/node/disks.js';

const disk = { volume: volumeId('vol-1'), letter: 'p', mount: '/data' };

describe('prependVolumeMountsToScript', () => {
  it('keeps any script unchanged', () => {
    const script = '#!/usr/bin/python3\nprint("""$HOME `id` \\\nHOLDFAST\n""")\n';
    const whole = prependVolumeMountsToScript([{ ...disk, blank: true }], script);
    expect(whole).toContain("Disks='vol-1:p:/data:new'");
    expect(whole).toContain(`<<'HOLDFAST1'\n${script}HOLDFAST1\n`);
  });

  it('says which disks hold data', () => {
    expect(
      prependVolumeMountsToScript([disk, { ...disk, volume: volumeId('vol-2'), mount: '/log' }], ''),
    ).toContain("Disks='vol-1:p:/data:kept vol-2:p:/log:kept'");
  });

  it('uses no more user data than at its release, so that stored scripts still fit', () => {
    expect(gzipSync(prependVolumeMountsToScript([disk], ''), { level: 9 }).length).toBeLessThanOrEqual(2_847);
  });

  it('is a boothook only when a volume is mounted before the services, and is then packed like a script', () => {
    const script = `#!/bin/sh\n${'true\n'.repeat(4_000)}`;
    expect(prependVolumeMountsToScript([disk], script)).toMatch(/^#!\/bin\/bash\n/);
    const early = prependVolumeMountsToScript(
      [disk, { ...disk, mount: '/log', beforeServices: true }],
      script,
    );
    expect(early).toMatch(/^#cloud-boothook\n#!\/bin\/bash\n/);
    expect(gunzipSync(packedUserData(early)).toString()).toBe(early);
  });

  it('produces valid bash', () => {
    const { status, stderr } = spawnSync('bash', ['-n'], {
      input: prependVolumeMountsToScript([disk], '#!/bin/sh\ntrue'),
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([0, '']);
  });
});
