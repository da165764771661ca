import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseFirstBoot } from '../../../lib/core/rollout/boot-watch.js';
import { firstBootResultDocument } from '../../../lib/flavors/vanilla/documents.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';

const WRITES_A_FILE = ['#cloud-config', 'write_files:', '  - { path: /etc/app.conf, content: x }'];

/** The user data, what cloud-init logs about it, and the verdict. */
const CASES: Readonly<Record<string, readonly [readonly string[], RegExp, string]>> = {
  'invalid-yaml': [['#cloud-config', 'runcmd:', ' - a', 'b: [c'], /Failed at merging/, 'failed'],
  'failed-module': [
    ['#cloud-config', 'write_files: [{ path: /proc/app.conf }]'],
    /config-write.files: FAIL/,
    'failed',
  ],
  'failed-boothook': [['#cloud-boothook', '#!/bin/sh', 'exit 3'], /execution error/, 'failed'],
  'no-header': [['echo hello'], /Unhandled non-multipart/, 'failed'],
  'empty-config': [['#cloud-config', '# nothing yet'], /config-scripts.user: SUCCESS/, 'succeeded'],
  'valid-config': [WRITES_A_FILE, /config-write.files: SUCCESS/, 'succeeded'],
};

describeOnNodes('user data that cloud-init does not run', () => {
  let world: RealWorld;
  beforeAll(async () => {
    world = await startRealWorld();
  });
  afterAll(() => world?.stop());

  const boot = async (group: string, Init: readonly string[]) => {
    await world.commit(cattle(group, 1, { flavor: { Init: [...Init] } }));
    await world.settle(group, 150);
    const id = world.members(group)[0]?.id ?? '';
    await world.booted(id);
    return id;
  };
  const verdict = async (id: string) => {
    const text = Buffer.from(firstBootResultDocument.script).toString('base64');
    return parseFirstBoot((await world.exec(id, `echo ${text} | base64 -d | bash`)).stdout)?.script;
  };

  for (const [name, [Init, logged, expected]] of Object.entries(CASES))
    it(`counts as ${expected}: ${name}`, async () => {
      const id = await boot(name, Init);
      expect((await world.exec(id, 'cat /var/log/cloud-init.log')).stdout).toMatch(logged);
      expect(await verdict(id)).toBe(expected);
    });

  it('does not include a failed module of the image', async () => {
    const broken = 'install -D /bin/false /var/lib/cloud/scripts/per-instance/of-the-image';
    const id = await boot('image', ['#cloud-config', `bootcmd: ['${broken}']`]);
    expect((await world.exec(id, 'cat /var/log/cloud-init.log')).stdout).toMatch(
      /config-scripts.per.instance: FAIL/,
    );
    expect(await verdict(id)).toBe('succeeded');
  });
});
