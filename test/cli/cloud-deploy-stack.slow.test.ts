import { describe, expect, it, onTestFinished } from 'vitest';
import { localCommandLine } from '../support/local-command-line.js';
import { startLocalPlane } from '../support/local-plane.js';
import { LIMIT_MS } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';

const resource = ({ ID, Properties }: ReturnType<typeof cattle>, more = {}, attributes = {}) => ({
  Type: 'Custom::HoldfastGroup',
  Properties: {
    GroupId: ID,
    Properties: JSON.stringify(Properties),
    Wait: 'true',
    OnDelete: 'destroy',
    ...more,
  },
  ...attributes,
});

const VOLUMES = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };
const db = (properties = {}) => resource(pets('db', ['a'], { instance: VOLUMES, properties }));

async function aCloud() {
  const plane = await startLocalPlane({ strict: false });
  onTestFinished(() => plane.stop());
  const holdfast = localCommandLine(plane);
  /** Deploys the first of an app's stacks. */
  const deploy = (stacks: Record<string, readonly object[]>, flags = '') => {
    const files = Object.entries(stacks).map(([name, all]) => [
      `cdk.out/${name}.template.json`,
      JSON.stringify({ Resources: { ...all } }),
    ]);
    return holdfast(`cloud deploy ${files[0]?.[0]} ${flags}`, Object.fromEntries(files));
  };
  return { plane, deploy };
}

const refused = (why: RegExp) => ({ exitCode: 1, err: expect.stringMatching(why) });

describe('holdfast cloud deploy, like a stack', { timeout: LIMIT_MS }, () => {
  it('does not wait for a group with wait: false', async () => {
    const { deploy } = await aCloud();
    const broken = resource(cattle('web', 1, { run: { ImageId: 'ami-0bad' } }), { Wait: 'false' });
    expect(await deploy({ Prod: [broken] }, '--timeout 5s')).toMatchObject({ exitCode: 0 });
  });

  it('shrinks a group beyond its budget with Allow, and not with --yes', async () => {
    const { plane, deploy } = await aCloud();
    await deploy({ Prod: [resource(cattle('web', 4))] });
    const shrunk = { Prod: [resource(cattle('web', 1))] };
    expect((await deploy(shrunk, '--pretend')).out).toContain('the deployment will fail');
    expect(await deploy(shrunk, '--yes')).toMatchObject(refused(/add "Allow":\s+\["shrink"\]/));
    expect(plane.members('web')).toHaveLength(4);
    const allowed = resource(cattle('web', 1, { properties: { Allow: ['shrink'] } }));
    expect([(await deploy({ Prod: [allowed] })).exitCode, plane.members('web').length]).toEqual([0, 1]);
  });

  it('refuses to drop a group with data, and commits nothing, until Protect: false was deployed', async () => {
    const { plane, deploy } = await aCloud();
    await deploy({ Prod: [db()] });
    for (const flags of ['--pretend', '--yes'])
      expect(await deploy({ Prod: [resource(cattle('web', 1))] }, flags)).toMatchObject(
        refused(/lacks the protected group Prod\/db/),
      );
    expect([plane.members('db').length, plane.members('web').length]).toEqual([1, 0]);
    await deploy({ Prod: [db({ Protect: false })] });
    expect((await deploy({ Prod: [] }, '--pretend')).out).toBe(
      'db leaves the stack, and would be destroyed\n',
    );
    expect(plane.members('db')).toHaveLength(1);
    expect([(await deploy({ Prod: [] })).out, plane.members('db')]).toEqual([
      'Removed db from the stack\n',
      [],
    ]);
  });

  it('applies the removal policy, and keeps a protected group that moves to another stack', async () => {
    const { plane, deploy } = await aCloud();
    const freed = resource(cattle('freed', 1), { OnDelete: 'free' });
    const kept = resource(cattle('kept', 1), { OnDelete: 'free' }, { DeletionPolicy: 'Retain' });
    await deploy({ Prod: [db(), freed, kept] });
    const before = plane.members('db');
    expect(await deploy({ Prod: [], Data: [db()] })).toMatchObject({ exitCode: 0 });
    await deploy({ Data: [db()], Prod: [] });
    const watchOf = async (ID: string) => (await plane.api('Group.DescribeGroup', { ID })).Watch;
    expect([await watchOf('freed'), await watchOf('kept')]).toEqual(['free', 'watched']);
    expect(plane.members('db')).toEqual(before);
  });
});
