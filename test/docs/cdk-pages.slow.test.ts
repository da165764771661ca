import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../architecture/source-files.js';
import { follow } from './follow-cdk-page.js';
import { type Reader, type Step, startReader } from './reader.js';
import { TASKS_OF_CDK } from './shell-commands.js';

const DEPLOY = ['cloud', 'deploy', 'cdk.out/Prod.template.json'];

/** What a reader has after one section of a page. */
interface Outcome {
  readonly steps: readonly Step[];
  readonly before: Step['instances'];
  readonly sizes: readonly number[];
  /** After the section's CLI form, the result of a deployment of the app that lacks it. */
  readonly stale?: Step;
}

const of = (group: string, instances: Step['instances'] = []) =>
  instances.filter(({ state, tags }) => state === 'running' && tags['infrakit.group'] === group);
const ids = (instances: Step['instances']) => instances.map(({ id }) => id).sort();
const volumeIds = ({ out }: Step) => [...new Set(out.match(/vol-\w+/g))];

describe('the pages that build one CDK app, followed on a fresh local cloud', () => {
  const outcomes = new Map<string, Outcome>();
  const section = (heading: string) => {
    const outcome = outcomes.get(heading) ?? expect.fail(`no section "${heading}"`);
    const all = (line: RegExp) => outcome.steps.filter((it) => line.test(it.line));
    const last = (line: RegExp) => all(line).at(-1) ?? expect.fail(`"${heading}" has no ${line}`);
    return { ...outcome, all, last, etcd: (line = /./) => of('etcd', last(line).instances) };
  };
  let reader: Reader;
  afterAll(() => reader.stop());

  beforeAll(async () => {
    reader = await startReader();
    for (const page of TASKS_OF_CDK)
      for (const text of readFileSync(join(ROOT, 'docs/tasks', page), 'utf8').split(/^## /m)) {
        const [heading = ''] = text.split('\n', 1);
        const [first, before] = [reader.steps.length, of('etcd', reader.steps.at(-1)?.instances)];
        await follow(reader, page, text);
        const sizes = reader
          .plane()
          .cloud.ec2.volumes()
          .flatMap(({ tags, sizeGib }) => (tags['holdfast.volume'] ? [sizeGib] : []));
        const stale = heading === 'Grow a volume' && { stale: await reader.holdfast(DEPLOY) };
        outcomes.set(heading, { steps: reader.steps.slice(first), before, sizes, ...stale });
      }
  }, 300_000);

  it('have no command that fails, except the bad release', () => {
    const failed = reader.steps.filter(({ exitCode }) => exitCode !== 0);
    expect(failed.map(({ line, exitCode }) => [line, exitCode])).toEqual([[DEPLOY.join(' '), 3]]);
    expect(section('Roll back a bad release').steps).toContain(failed[0]);
  });

  it('deploy etcd in three zones with a backup, and replace a member with its address and volume', () => {
    const { last, all, etcd } = section('Deploy it on the local cloud');
    expect(last(/^cloud deploy/).out).toBe('Deployed etcd, web\n');
    expect(last(/^group describe/).out).toMatch(/backup/i);
    const [before, after] = [etcd(/^cloud deploy/), etcd()];
    expect(new Set(before.map(({ zone }) => zone)).size).toBe(3);
    expect(ids(after)).not.toEqual(ids(before));
    expect(after.map((it) => it.privateIp).sort()).toEqual(['10.0.128.10', '10.0.160.10', '10.0.96.10']);
    const [first, second] = all(/^volume ls/).map(volumeIds);
    expect(first).toHaveLength(3);
    expect(second).toEqual(first);
  });

  it('grow the volumes without a replacement, after which the smaller size is refused', () => {
    const { all, before, etcd, sizes, stale } = section('Grow a volume');
    expect(all(/^volume ls/)[0]?.out.match(/\d+ GiB/g)).toEqual(Array(3).fill('40 GiB'));
    expect(sizes).toEqual([60, 60, 60]);
    expect(ids(etcd())).toEqual(ids(before));
    expect(stale?.err).toContain('must be at least 60');
  });

  it('change the type in both forms', () => {
    const { etcd } = section('Change the instance type');
    const types = (line: RegExp) => etcd(line).map(({ instanceType }) => instanceType);
    expect([types(/--pretend/), types(/--wait/)]).toEqual([
      Array(3).fill('t3.medium'),
      Array(3).fill('t3.large'),
    ]);
  });

  it('replace every member by a restart, which the next deployment keeps', () => {
    const { before, etcd } = section('Patch the image');
    const restarted = ids(etcd(/^group wait/));
    expect(restarted.filter((id) => !ids(before).includes(id))).toHaveLength(3);
    expect(ids(etcd(/^cloud deploy/))).toEqual(restarted);
  });

  it('roll back a release that took one member', () => {
    const { before, etcd } = section('Roll back a bad release');
    const good = before.map(({ imageId }) => imageId);
    expect(ids(etcd(/^group history/)).filter((id) => ids(before).includes(id))).toHaveLength(2);
    expect(etcd(/^group wait/).map(({ imageId }) => imageId)).toEqual(good);
    expect(ids(etcd(/^cloud deploy/))).toEqual(ids(etcd(/^group wait/)));
  });

  it('add two members in both forms, and keep the first three', () => {
    const { before, etcd, last } = section('Add a member');
    expect(etcd()).toHaveLength(5);
    expect(ids(etcd())).toEqual(expect.arrayContaining(ids(before)));
    expect(of('locks', last(/^group commit -/).instances)).toHaveLength(5);
  });

  it('replace the clients after a rotation in both forms, and no member', () => {
    const { before, etcd, last } = section('Rotate a secret');
    const clients = [section('Add a member').last(/./), last(/^cloud deploy/), last(/^group wait/)];
    expect(new Set(clients.flatMap(({ instances }) => ids(of('web', instances)))).size).toBe(6);
    expect(ids(etcd())).toEqual(ids(before));
  });

  it('keep a failed node until the thaw', () => {
    const { before, etcd, last } = section("Read a failed node's logs");
    const [failed = 'none'] = /i-\w+/.exec(last(/^cloud kill/).out) ?? [];
    expect(last(/--unhealthy/).out).toContain(failed);
    expect(ids(etcd(/^group events/))).toEqual(ids(before));
    expect(ids(etcd())).not.toContain(failed);
  });
});
