import { readFileSync } from 'node:fs';
import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { Stack } from 'aws-cdk-lib';
import { Construct } from 'constructs';
import { afterEach, describe, expect, it } from 'vitest';
import { templatesOf } from '../support/cdk-assembly.js';
import { localCommandLine } from '../support/local-command-line.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { LIMIT_MS } from '../support/scenario/scenario.js';
import { ENV, membersOf, pet, statefulApp } from '../support/stateful-app.js';

const planes: LocalPlane[] = [];
afterEach(async () => {
  for (const plane of planes.splice(0)) await plane.stop();
});

type Files = Readonly<Record<string, string>>;

/** The files that `cdk synth` writes for an app with a VPC and a control plane in the stack `Prod`. */
function synth(declare: (app: ReturnType<typeof statefulApp>) => void): Files {
  const made = statefulApp();
  declare(made);
  const templates = Object.entries(templatesOf(made.app));
  return Object.fromEntries(templates.map(([name, it]) => [`cdk.out/${name}`, JSON.stringify(it)]));
}

async function aCloud() {
  const plane = await startLocalPlane({ strict: false });
  planes.push(plane);
  const holdfast = localCommandLine(plane);
  const deploy = (files: Files, flags = '', stack = 'Prod') =>
    holdfast(`cloud deploy cdk.out/${stack}.template.json ${flags}`, files);
  return { plane, holdfast, deploy };
}

/** The parameters that the manual's steps for a move save, or put back. */
const parametersIn = (verb: 'get' | 'put'): readonly string[] =>
  readFileSync(new URL('../../docs/tasks/backup.md', import.meta.url), 'utf8').match(
    new RegExp(`(?<=aws ssm ${verb}-parameter --name \\$IDS/)\\S+`, 'g'),
  ) ?? [];

const IDS = '/holdfast/holdfast/etcd/ids';
const IN_USE = 'on AWS the deployment would fail and roll back';

describe('holdfast cloud deploy on the local cloud', { timeout: LIMIT_MS }, () => {
  it('prints the plans with --pretend, and commits nothing', async () => {
    const { plane, deploy } = await aCloud();
    const three = synth(({ group }) => group('etcd'));
    expect((await deploy(three, '--pretend')).out).toContain('Committing etcd would involve: Managing 3');
    expect((await plane.api('Group.List', {})).Groups).toEqual([]);
    expect(await deploy(three)).toMatchObject({ exitCode: 0, err: expect.not.stringContaining(IN_USE) });
    const five = synth(({ group }) => group('etcd', { members: membersOf(5) }));
    const { out, err, exitCode } = await deploy(five, '--pretend');
    expect([exitCode, err, out]).toEqual([0, '', expect.stringMatching(/size to 5.*\+ +"10\.0\.96\.11"/s)]);
    expect((await plane.api('Group.Inspect', { ID: 'etcd' })).Revision).toBe(1);
    expect(await deploy(five)).toMatchObject({ exitCode: 0, err: expect.not.stringContaining(IN_USE) });
    expect(plane.members('etcd')).toHaveLength(5);
  });

  it("warns of a moved construct's addresses until the group is destroyed, and the manual's steps keep its volumes and its CA", async () => {
    const { plane, holdfast, deploy } = await aCloud();
    await deploy(synth(({ group }) => group('etcd')));
    const volumes = () => plane.cloud.ec2.volumes().map(({ id }) => id);
    const before = volumes();
    const moved = synth(({ stack, group }) => group('etcd', {}, new Construct(stack, 'Data')));
    // The first plan adds the new interfaces, which must not silence the second.
    expect((await deploy(moved, '--pretend')).err).toContain(IN_USE);
    expect(JSON.parse((await deploy(moved, '--pretend --json')).out).warnings).toEqual([
      expect.stringContaining('holds 10.0.128.10, 10.0.160.10, 10.0.96.10'),
    ]);
    const { out } = await holdfast('group destroy etcd --pretend');
    expect(out).toMatch(/warning: destroying etcd deletes its cluster's certificate authority.*backup\.md/);
    expect(out).toContain(before[0]);
    expect(out).not.toMatch(/unused|delete-volume/);
    const parameter = (name: string) => plane.cloud.ssm.value(`${IDS}/${name}`);
    const identity = () => ['ca.key', 'ca.crt', 'client.key', 'client.crt'].map(parameter);
    const first = identity();
    expect(first).not.toContain(undefined);
    const saved = new Map(parametersIn('get').map((name) => [name, parameter(name)]));
    await holdfast('group destroy etcd --yes');
    await holdfast('group wait etcd --destroyed');
    expect(identity().filter(Boolean)).toEqual([]);
    const { ssm } = plane.cloud.clients('user');
    for (const name of parametersIn('put'))
      await ssm.send(
        new PutParameterCommand({
          Name: `${IDS}/${name}`,
          Value: saved.get(name),
          Type: name.endsWith('.key') ? 'SecureString' : 'String',
        }),
      );
    expect(await deploy(moved)).toMatchObject({ exitCode: 0, err: expect.not.stringContaining(IN_USE) });
    expect([before.length, volumes(), identity()]).toEqual([3, before, first]);
  });

  it('warns of an address that two groups declare, or that a pet without an instance has', async () => {
    const { plane, holdfast, deploy } = await aCloud();
    const twice = synth(({ group }) => ['one', 'two'].map((id) => group(id, pet())));
    expect((await deploy(twice, '--pretend')).err).toContain(IN_USE);
    await deploy(synth(({ group }) => group('one', { ...pet(), properties: { Protect: false } })));
    await holdfast('freeze one --reason test');
    for (const { id } of plane.members('one')) plane.cloud.ec2.others.terminate(id);
    await plane.clock.advance(300_000);
    const renamed = synth(({ group }) => group('two', pet()));
    expect((await deploy(renamed, '--pretend')).err).toContain('holds 10.0.96.30');
  });

  it.each(['strong', 'weak'])('deploys a stack that has a %s reference to its VPC', async (strength) => {
    const { plane, deploy } = await aCloud();
    const files = synth(({ app, group }) => {
      const data = new Stack(app, 'Data', { env: ENV });
      data.node.setContext('@aws-cdk/core:defaultCrossStackReferences', strength);
      group('etcd', {}, data);
    });
    expect(files['cdk.out/Data.template.json']).toContain(
      strength === 'weak' ? 'GetStackOutput' : 'ImportValue',
    );
    expect(await deploy(files, '', 'Data')).toMatchObject({ exitCode: 0, out: 'Deployed etcd\n' });
    expect(new Set(plane.members('etcd').map(({ zone }) => zone)).size).toBe(3);
  });
});
