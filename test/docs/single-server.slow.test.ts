import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../architecture/source-files.js';
import { messagesOf } from '../support/cdk-assembly.js';
import { runCdkApp } from '../support/run-cdk-app.js';
import { follow } from './follow-cdk-page.js';
import { type Reader, type Step, startReader } from './reader.js';
import { SINGLE_SERVER } from './shell-commands.js';

const PAGE = readFileSync(join(ROOT, 'docs/tasks', SINGLE_SERVER), 'utf8');

const serverAfter = ({ instances }: Step) => {
  const [server, ...others] = instances.filter(({ state }) => state === 'running');
  expect(others).toEqual([]);
  return server ?? expect.fail('no instance runs');
};

describe('the page on a single server, followed on a fresh local cloud', () => {
  const sections = new Map<string, readonly Step[]>();
  const stepsOf = (heading: string, line = /./) => {
    const steps = sections.get(heading)?.filter((it) => line.test(it.line)) ?? [];
    const [first, last] = [steps[0], steps.at(-1)];
    return first && last ? { first, last } : expect.fail(`"${heading}" has no ${line}`);
  };
  let reader: Reader;
  afterAll(() => reader.stop());

  beforeAll(async () => {
    reader = await startReader();
    for (const text of PAGE.split(/^## /m)) {
      const first = reader.steps.length;
      await follow(reader, SINGLE_SERVER, text);
      sections.set(text.split('\n', 1)[0] ?? '', reader.steps.slice(first));
    }
  }, 300_000);

  it('has no command that fails', () => {
    expect(reader.steps.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  });

  it('has an app without a message, with one name and with the same path for both health checks', () => {
    const app = runCdkApp(join(reader.folder, 'app.mjs'));
    expect(messagesOf(app, 'info')).toEqual([]);
    const resources: { Type: string; Properties: object }[] = Object.values(
      app.synth().getStackByName('Ci').template.Resources,
    );
    const all = (type: string) => resources.filter(({ Type }) => Type === type).map((it) => it.Properties);
    expect(all('AWS::Route53::RecordSet')).toMatchObject([{ Name: 'jenkins.example.com.' }]);
    expect(all('AWS::ElasticLoadBalancingV2::TargetGroup')).toMatchObject([{ HealthCheckPath: '/login' }]);
    expect(all('AWS::DLM::LifecyclePolicy')).toEqual([]);
  });

  it('replaces the server with its address and its volume', () => {
    const { first, last } = stepsOf('Deploy it on the local cloud', /^volume ls/);
    expect(serverAfter(last).id).not.toBe(serverAfter(first).id);
    expect([first, last].map((it) => serverAfter(it).privateIp)).toEqual(['10.0.128.30', '10.0.128.30']);
    expect(last.out.match(/vol-\w+/g)).toEqual([/vol-\w+/.exec(first.out)?.[0]]);
  });

  it('restores a snapshot that nobody has asked for, and undoes that', () => {
    const { first, last } = stepsOf("Get yesterday's data back", /^volume restore/);
    const [original, restored, ...others] = reader.plane().cloud.ec2.volumes();
    expect([restored?.snapshot, others]).toEqual([/snap-\w+/.exec(first.line)?.[0], []]);
    expect(stepsOf("Get yesterday's data back", /^volume ls/).last.out).toMatch(
      new RegExp(`${restored?.id} .*${serverAfter(first).id}`),
    );
    expect(first.out).toContain(`To undo this: holdfast ${last.line.replace(' --yes', '')}\n`);
    expect(original?.state).toBe('in-use');
  });

  it('grows the volume, and adds the window, without a replacement', () => {
    const { first, last } = stepsOf('Let the volume grow');
    expect(last.out).toMatch(/home +178 GiB/);
    const described = stepsOf('Patch in a maintenance window').last;
    expect(described.out).toMatch(/looks up its images again/);
    expect(serverAfter(described).id).toBe(serverAfter(first).id);
  });

  it('installs an urgent patch outside the window', () => {
    const { first, last } = stepsOf('Install an urgent patch');
    expect(first.out).toMatch(/window/);
    expect(serverAfter(last).id).not.toBe(serverAfter(first).id);
    expect(last.out).toContain('converged');
  });
});
