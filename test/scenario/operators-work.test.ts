import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { whyDeploymentFails } from '../../lib/cli/template/deployment-refusal.js';
import type { Json } from '../../lib/core/base/json.js';
import { scenario } from '../support/scenario/scenario.js';
import { cliIn } from '../support/scenario/scenario-cli.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { testFolder } from '../support/test-folder.js';
import type { World } from '../support/world.js';

const ID = 'web';
const ALONE = { alone: true };
const TAG = { Tags: { team: 'shop' } };
const ALLOW = { Allow: ['overwrite'] };
const NO_REPAIR = { Repair: { Enabled: false } };

const web = (properties: Record<string, Json> = {}, InstanceType = 't3.small', size = 1) =>
  cattle(ID, size, { run: { InstanceType }, properties });

const pipeline = (world: World, flags: readonly string[]) => async (spec: SpecDocument) => {
  const folder = testFolder();
  await writeFile(join(folder, 'web.json'), JSON.stringify(spec));
  return cliIn(world, folder)(['group', 'commit', 'web.json', ...flags]);
};

const edit = async (world: World, spec: SpecDocument) =>
  world.api('Group.CommitGroups', { Specs: [spec], IfRevision: (await world.record(ID)).revision });

for (const flags of [[], ['--changed']]) {
  const command = ['commit', ...flags].join(' ');

  scenario(
    `${command} keeps an operator's edit until the file copies or allows it`,
    async (world) => {
      const commit = pipeline(world, flags);
      await commit(web());
      await edit(world, web(NO_REPAIR));
      const { exitCode, text } = await commit(web(TAG));
      expect([exitCode, (await world.record(ID)).revision]).toEqual([1, 2]);
      expect(text).toMatch(/Undoes the edit.*copy the live values.*or add "Allow": \["overwrite"\]/);
      expect(text).not.toContain('--yes');
      expect((await commit(web({ ...TAG, ...NO_REPAIR }))).exitCode).toBe(0);
      await edit(world, web({ ...TAG, Repair: { Enabled: false, Grace: '20m' } }));
      expect((await commit(web({ ...TAG, ...ALLOW }))).exitCode).toBe(0);
      expect((await commit(web(ALLOW))).text).toContain('"Allow": ["overwrite"] is not needed');
    },
    ALONE,
  );

  scenario(
    `${command} asks before it installs a release that was rolled back, but not for a fix or a size`,
    async (world) => {
      const commit = pipeline(world, flags);
      await commit(web());
      await world.settle(ID);
      await commit(web({}, 't3.large'));
      await world.api('Group.Rollback', { ID });
      const again = await commit(web(TAG, 't3.large'));
      expect([again.exitCode, again.text]).toEqual([1, expect.stringContaining('Undoes the rollback')]);
      expect(again.text).not.toContain('--yes');
      expect((await commit(web({}, 't3.medium'))).exitCode).toBe(0);
      await world.api('Group.SetSize', { ID, Size: 2 });
      expect((await commit(web(TAG, 't3.medium'))).exitCode).toBe(0);
    },
    ALONE,
  );
}

scenario(
  'refuses a deployment of a release that a person has rolled back, and no other',
  async (world) => {
    const stack = stackResource(world, 'Prod/Web', web());
    const deploy = async (spec: SpecDocument, rollsBack = false) => stack('Update', { spec, rollsBack });
    await stack('Create');
    await world.settle(ID);
    await edit(world, web(NO_REPAIR));
    const preview = (Spec: SpecDocument) => world.api('Group.CommitGroup', { Spec, Pretend: true });
    expect(whyDeploymentFails(await preview(web(TAG)), {})).toBeUndefined();
    expect((await deploy(web(TAG))).Status).toBe('SUCCESS');
    await deploy(web(TAG, 't3.large'));
    await deploy(web(TAG), true);
    expect((await deploy(web(TAG, 't3.large'))).Status).toBe('SUCCESS');

    await world.api('Group.Rollback', { ID });
    const { revision } = await world.record(ID);
    const why = whyDeploymentFails(await preview(web(TAG, 't3.large')), { Allow: ['shrink'] });
    expect(why).toContain("revert that release in the stack's app");
    const refused = await deploy(web({ Allow: ['shrink'] }, 't3.large'));
    expect(refused.Reason).toMatch(/Undoes the rollback.*revert that release in the stack's app/);
    expect((await deploy(web(TAG, 't3.large'), true)).Status).toBe('SUCCESS');
    expect((await world.record(ID)).revision).toBe(revision);
    expect((await deploy(web())).Status).toBe('SUCCESS');
    expect((await deploy(web(ALLOW, 't3.large'))).Status).toBe('SUCCESS');
  },
  ALONE,
);
