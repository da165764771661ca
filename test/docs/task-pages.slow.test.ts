import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildEntry } from '../../bin/build/build-entry.js';
import { parseDocument } from '../../lib/config/parse-document.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { ROOT } from '../architecture/source-files.js';
import { type Reader, type Step, startReader } from './reader.js';
import {
  isRunAsTask,
  SINGLE_SERVER,
  shellBlocks,
  TASKS_OF_CDK,
  TASKS_OF_PROVIDERS,
} from './shell-commands.js';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const fileOf = (name: string): string => name.replace(/#.*/, '');
/** The text of a task: a whole page, or one section for a name such as `update.md#Roll back`. */
const pageOf = (name: string): string => {
  const [file, heading] = name.split('#');
  const page = read(`docs/tasks/${file}`);
  if (heading === undefined) return page;
  return (
    page.split(/^## /m).find((part) => part.startsWith(`${heading}\n`)) ?? expect.fail(`no section ${name}`)
  );
};
const commandsOf = (name: string): readonly string[] =>
  shellBlocks(pageOf(name))
    .map(({ text }) => text)
    .filter((text) => isRunAsTask(`docs/tasks/${fileOf(name)}`, text));
const documentsOf = (name: string): readonly string[] => [
  ...new Set(pageOf(name).match(/examples\/(?:tasks\/)?[\w-]+\.yaml/g)),
];

/** Queries about a page that has been followed. */
const outcomeOf = (reader: Reader) => {
  const plane = reader.plane();
  const step = (line: RegExp): Step =>
    reader.steps.findLast((it) => line.test(it.line)) ?? expect.fail(`the page has no ${line}`);
  const json = async (line: string) =>
    JSON.parse((await reader.holdfast([...line.split(' '), '--json'])).out);
  return {
    plane,
    step,
    json,
    /** The running instances of a group, at the end or after the last command that matches. */
    running: (group: string, after?: RegExp) =>
      (after === undefined ? plane.members(group) : step(after).instances).filter(
        ({ state, tags }) => state === 'running' && tags['infrakit.group'] === group,
      ),
    /** The instance that a command names. */
    named: (line: RegExp) => /\bi-\w+/.exec(step(line).line)?.[0] ?? expect.fail(`${line} names no instance`),
    events: async (group: string): Promise<readonly string[]> =>
      (await json(`group events ${group} --limit 200`)).events.map(({ event }: { event: string }) => event),
  };
};

const ids = (instances: Step['instances']) => instances.map(({ id }) => id).sort();
const images = (instances: Step['instances']) => instances.map(({ imageId }) => imageId);
const two = (value: string) => [value, value];
const three = (value: string) => [value, value, value];

interface Task {
  readonly prepare?: (reader: Reader) => Promise<unknown>;
  /** Commands that the page expects to fail, with their exit codes. */
  readonly failures?: Readonly<Record<string, number>>;
  /** Checks that the commands did what the page says. */
  readonly check: (outcome: ReturnType<typeof outcomeOf>) => Promise<void> | void;
}

const TASKS: Readonly<Record<string, Task>> = {
  'any-cluster.md': {
    check: ({ running, step }) => {
      expect(running('nomad')).toHaveLength(3);
      expect(step(/^flavor healthy/).out).toMatch(/printed: \{"Quorum":true.*Members was not run/);
    },
  },
  'leader.md': {
    check: ({ running, step }) => {
      const before = ids(running('valkey', /^group commit examples/));
      expect(ids(running('valkey', /^flavor healthy/)).filter((id) => before.includes(id))).toHaveLength(2);
      expect(step(/^flavor healthy/).out.match(/healthy +(?:leader|replica)/g)).toHaveLength(3);
    },
  },
  'postgres.md': {
    check: ({ running, step }) => {
      expect(step(/^flavor healthy/).out.match(/healthy +(?:leader|replica)/g)).toHaveLength(3);
      expect(step(/^flavor healthy/).out).toContain(' synchronous ');
      expect(step(/^group events/).out).toContain('cluster.leader-changed');
      expect(running('postgres')).toHaveLength(3);
    },
  },
  'postgres-restore.md': {
    prepare: ({ paste }) =>
      paste(`npx holdfast group commit examples/postgres.yaml --wait
npx holdfast cloud fill --any postgres
until npx holdfast volume ls postgres | grep '36 GiB'; do sleep 10; done
`),
    check: ({ running, step, plane }) => {
      const restored = plane.cloud.ec2.volumes().filter(({ tags }) => tags['holdfast.volume'] !== 'data');
      expect(restored.map(({ sizeGib }) => sizeGib)).toEqual([36, 36, 36, 36]);
      expect(step(/^group describe postgres-drill$/).out).toContain('restored from the archive');
      expect(running('postgres-drill')).toEqual([]);
      expect(step(/^group describe postgres$/).out).toMatch(/restorable from .* up to /);
      expect(step(/^group commit restored/).out).toMatch(/Restoring s3:\S+\s+to\s+20\S+Z/);
      expect(running('postgres')).toHaveLength(3);
    },
  },
  'shards.md': {
    check: ({ running, step }) => {
      expect(step(/^flavor healthy/).out.match(/healthy +(?:leader|voter)/g)).toHaveLength(5);
      expect(step(/--pretend/).out).toContain('Terminating 2 instances to reduce the group size to 3');
      const addresses = running('opensearch').map(({ privateIp }) => privateIp);
      expect(addresses.sort()).toEqual(['10.0.1.80', '10.0.2.80', '10.0.3.80']);
      expect(step(/^volume ls/).out).toContain('10.0.1.81');
    },
  },
  'migrate.md#From Auto Scaling': {
    check: async ({ running, step, json }) => {
      const moved = ids(running('forum', /^import move /));
      expect(moved).toHaveLength(4);
      expect(moved).toEqual(ids(step(/^import asg/).instances));
      expect(ids(step(/^import move-back/).instances)).toEqual(moved);
      expect((await json('group describe forum')).watch).not.toBe('watched');
    },
  },
  'backup.md': {
    check: async ({ events, json, step, running }) => {
      expect(running('builds')).toMatchObject([{ zone: 'eu-west-1b' }]);
      expect(step(/^flavor restore settings --from s3:/).out).toContain('The cluster is healthy');
      const { volumes } = await json('volume ls settings');
      expect(volumes.map(({ name, used }: Record<string, unknown>) => `${name} ${used}`).sort()).toEqual([
        ...three('data false'),
        ...three('restored true'),
      ]);
      expect(step(/^group commit restored/).out).toContain('Restoring snap-');
      expect(running('postgres')).toHaveLength(3);
      expect(await events('settings')).toEqual(
        expect.arrayContaining(['cluster.backed-up', 'cluster.restored']),
      );
      expect(await json('group describe settings')).toMatchObject({ converged: true });
    },
  },
  'upgrade-cluster.md': {
    failures: { status: 6 },
    check: ({ running, step }) => {
      expect(images(running('leases', /rollout.paused/)).sort()).toEqual([
        'ami-0abc',
        'ami-0abc',
        'ami-0def',
      ]);
      expect(images(running('leases', /^group describe/))).toEqual(three('ami-0def'));
      expect(step(/^status/).out).toMatch(
        /1\. holdfast group rollback leases[\s\S]*2\. terminate the dead members/,
      );
      expect(images(running('leases'))).toEqual(three('ami-0abc'));
    },
  },
  'encryption.md': {
    check: async ({ plane, running, events }) => {
      expect(running('locks')).toHaveLength(3);
      const launched = async (group: string) =>
        (await events(group)).filter((name) => name === 'instance.launched');
      // The founders, and one generation for each of the three steps.
      expect(await launched('locks')).toHaveLength(12);
      expect([(await launched('tokens')).length, running('tokens').length]).toEqual([6, 3]);
      expect(plane.cloud.ec2.volumes()).toHaveLength(3);
    },
  },
  'hooks.md': {
    check: async ({ running, events }) => {
      expect(running('previews', /^group describe/)).toHaveLength(1);
      expect((await events('previews')).filter((name) => name.startsWith('instance.wait'))).toHaveLength(4);
      expect(running('previews')).toEqual([]);
    },
  },
  'capacity.md#Instance types': {
    check: ({ running }) => {
      expect(running('transcoders')).toHaveLength(6);
      for (const { instanceType } of running('transcoders')) expect(instanceType).toMatch(/^m\d\w*\.large$/);
    },
  },
  'traffic.md#Fixed addresses': {
    check: ({ running }) => {
      const [before, after] = [running('relays', /^group commit/), running('relays')];
      expect(after).toHaveLength(2);
      expect(ids(after)).not.toEqual(ids(before));
      expect(after.map(({ privateIp }) => privateIp).sort()).toEqual(
        before.map(({ privateIp }) => privateIp).sort(),
      );
    },
  },
  'git.md': {
    check: async ({ plane, running, step }) => {
      expect(images(running('forum'))).toEqual(Array(4).fill('ami-0def'));
      expect(step(/^cloud get/).out).toContain('"outcome": "proposed"');
      await plane.until('board runs', async () => running('board').length === 2);
    },
  },
  'migrate.md#Take over a running cluster': {
    check: async ({ running, events }) => {
      expect((await events('directory')).filter((name) => name === 'cluster.retired')).toHaveLength(3);
      expect(running('directory')).toHaveLength(3);
      expect(running('old-directory')).toEqual([]);
    },
  },
  'traffic.md#Load balancers': {
    check: ({ plane: { cloud }, running, step }) => {
      for (const id of ids(running('site')))
        expect(step(/^cloud ls target/).out).toContain(`${id} (healthy)`);
      const targets = cloud.elb.targetGroups().flatMap(({ arn }) => cloud.elb.targets(arn));
      expect(targets).toHaveLength(3);
      expect(targets.map(({ id }) => id).sort()).toEqual(ids(running('site')));
    },
  },
  'update.md#Replace an AMI': {
    check: ({ running }) => {
      expect(images(running('blog', /--pretend/))).toEqual(two('ami-0abc'));
      expect(images(running('blog'))).toEqual(two('ami-0def'));
      expect(running('wiki')).toHaveLength(3);
    },
  },
  'update.md#Roll back': {
    failures: { 'group commit - --wait --timeout 15m': 3 },
    check: async ({ running, events }) => {
      expect(images(running('checkout', /--pretend/))).toEqual(two('ami-0def'));
      expect(images(running('checkout', /^group wait checkout$/))).toEqual(two('ami-0abc'));
      expect(await events('checkout')).toContain('rollout.rolled-back');
      expect(images(running('checkout'))).toEqual(two('ami-0abc'));
    },
  },
  'scaling.md': {
    check: async ({ plane, running, step }) => {
      const { elb, cloudwatch } = plane.cloud;
      expect(step(/^group commit examples\/tasks/).out.match(/warning: .*/g)).toEqual([
        expect.stringContaining('until it has data'),
      ]);
      expect(new Set(running('store-prod').map(({ zone }) => zone)).size).toBe(3);
      const stores = elb.targetGroups().filter(({ name }) => name.startsWith('store-'));
      expect(stores.map(({ name, arn }) => [name, elb.targets(arn).length])).toEqual([
        ['store-prod', 4],
        ['store-staging', 1],
      ]);
      expect(
        cloudwatch.alarms().filter(({ definition }) => definition.AlarmName?.endsWith(':store-prod')),
      ).toHaveLength(1);
      const sizes = { mailers: 5, storefront: 4, encoders: 3, gallery: 5, chat: 6 };
      await plane.clock.advance(240_000);
      for (const [group, size] of Object.entries(sizes))
        expect(running(group).length, group).toBeGreaterThanOrEqual(size);
    },
  },
  'repair.md': {
    // The evacuation also moves the groups of `npm start`.
    prepare: ({ holdfast }) => holdfast(['group', 'commit', 'examples/quickstart.json', '--wait']),
    check: async ({ running, named, step, events }) => {
      expect(step(/^status/).out).toContain('tickets: repairing');
      const left = ids(running('tickets', /cannot-replace/));
      expect(left).toHaveLength(1);
      for (const line of [/^cloud kill/, /^group report-unhealthy/, /^group destroy-instance/])
        expect(left).not.toContain(named(line));
      expect(step(/cannot-replace/).out).toContain('ami-0abc');
      expect(running('tickets', /^cloud terminate/)).toEqual([]);
      expect(running('tickets')).toMatchObject([{ imageId: 'ami-0def', privateIp: '10.0.1.231' }]);
      expect((await events('tickets')).filter((name) => name === 'volume.created')).toHaveLength(1);

      expect(ids(running('reports', /^group protect .* --end/))).toEqual([named(/^group protect/)]);
      expect(running('reports', /^group standby .* --end/)).toHaveLength(2);
      expect(await events('reports')).toContain('instance.detached');
      expect(ids(running('reports'))).toContain(named(/^group detach/));

      const zones = (after?: RegExp) => running('gateway', after).map(({ zone }) => zone);
      expect(zones(/--pretend/)).toContain('eu-west-1a');
      expect(zones()).toHaveLength(3);
      expect(zones()).not.toContain('eu-west-1a');
    },
  },
  'signing.md': {
    failures: { 'group commit payments.yaml': 1 },
    check: ({ running }) => expect(running('payments')).toHaveLength(2),
  },
  'capacity.md#Spot': {
    check: ({ running }) => {
      const spot = (after?: RegExp) => running('crunchers', after).filter(({ spotRequest }) => spotRequest);
      expect(spot(/^group commit/)).toHaveLength(5);
      expect(spot()).toHaveLength(4);
      expect(running('crunchers')).toHaveLength(10);
    },
  },
  'volumes.md': {
    check: async ({ running, events, step }) => {
      expect(
        step(/^volume ls/)
          .out.match(/\d+ GiB/g)
          ?.sort(),
      ).toEqual(['100 GiB', '178 GiB']);
      expect(step(/^group events/).out).toContain('volume.changed');
      expect(running('journal')).toHaveLength(2);
      expect(ids(running('journal'))).not.toEqual(ids(running('journal', /^group commit/)));
      expect((await events('journal')).filter((name) => name === 'volume.created')).toHaveLength(2);
    },
  },
  'capacity.md#Warm pool': {
    check: ({ running, step }) => {
      const stopped = ids(step(/^group describe/).instances.filter(({ state }) => state === 'stopped'));
      expect(stopped).toHaveLength(1);
      expect(ids(running('portal'))).toContain(stopped[0]);
    },
  },
  'write-a-flavor.md': {
    // The reader installs the package.
    prepare: async ({ folder }) => {
      const installed = join(folder, 'node_modules/holdfast');
      mkdirSync(installed, { recursive: true });
      writeFileSync(join(installed, 'package.json'), read('package.json'));
      symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'));
      await buildEntry('lib/plugin/index.ts', join(installed, 'dist/lib/plugin'));
      symlinkSync(join(ROOT, 'examples'), join(installed, 'examples'));
    },
    check: ({ running, step }) => {
      expect(running('memcached')).toHaveLength(2);
      expect(ids(running('memcached'))).not.toEqual(ids(step(/^cloud kill/).instances));
    },
  },
};

/** These pages create their own document: one imports it, and one needs the reader's flavor. */
const OWN_DOCUMENT = ['migrate.md#From Auto Scaling', 'write-a-flavor.md'];

const contains = (whole: unknown, part: unknown): boolean =>
  typeof part === 'object' && part !== null && !Array.isArray(part)
    ? Object.entries(part).every(([key, value]) => contains(Object(whole)[key], value))
    : isDeepStrictEqual(whole, part);

describe('the task pages', () => {
  it('are all covered', () => {
    expect(readdirSync(join(ROOT, 'docs/tasks')).sort()).toEqual(
      [
        ...new Set(Object.keys(TASKS).map(fileOf)),
        ...TASKS_OF_CDK,
        SINGLE_SERVER,
        ...TASKS_OF_PROVIDERS,
      ].sort(),
    );
  });

  it('have no commands outside the sections that are run', () => {
    expect(readdirSync(join(ROOT, 'docs/tasks')).flatMap(commandsOf).sort()).toEqual(
      [...Object.keys(TASKS), ...TASKS_OF_CDK, SINGLE_SERVER].flatMap(commandsOf).sort(),
    );
  });

  it('use every document of examples/tasks', () => {
    const used = Object.keys(TASKS).flatMap(documentsOf);
    for (const file of readdirSync(join(ROOT, 'examples/tasks')))
      expect(used).toContain(`examples/tasks/${file}`);
  });

  it('have group names that no other example has', () => {
    const groupsOf = (file: string) => {
      const parsed = parseDocument(read(file), { file, flavors: flavorRegistry() });
      return parsed.ok ? parsed.groups.map(({ id }) => id) : expect.fail(`${file} is invalid`);
    };
    const all = ['examples', 'examples/tasks']
      .flatMap((folder) => readdirSync(join(ROOT, folder)).map((file) => `${folder}/${file}`))
      .filter((file) => /\.(?:json|yaml)$/.test(file))
      .flatMap(groupsOf);
    const own = [...new Set(Object.keys(TASKS).flatMap(documentsOf))].flatMap(groupsOf);
    expect(own.filter((id) => all.indexOf(id) !== all.lastIndexOf(id))).toEqual([]);
    expect(own).toEqual([...new Set(own)]);
  });

  it.each(Object.keys(TASKS).filter((name) => !OWN_DOCUMENT.includes(name)))(
    '%s names a document, and its first YAML block is part of that document',
    (name) => {
      const groups = documentsOf(name).flatMap((file) => Object.values(parse(read(file)).groups));
      const block = parse(/^```yaml\n([\s\S]*?)^```$/m.exec(pageOf(name))?.[1] ?? '{}');
      // A block is a whole document, or some properties of one group.
      for (const shown of block.groups ? Object.values(block.groups) : [{ Properties: block }])
        expect(groups.some((group) => contains(group, shown))).toBe(true);
    },
  );
});

describe('the commands of a task page, pasted on a fresh local cloud', () => {
  it.each(Object.entries(TASKS))('%s', async (name, { prepare, failures = {}, check }) => {
    const reader = await startReader();
    try {
      await prepare?.(reader);
      expect(await reader.paste(commandsOf(name).join(''))).toBe('');
      const failed = reader.steps.filter(({ exitCode }) => exitCode !== 0);
      expect(reader.steps.length).toBeGreaterThan(1);
      expect(
        failed.map(({ line, exitCode }) => [line, exitCode]),
        failed.map(({ line, err }) => `${line}\n${err.slice(-600)}`).join('\n'),
      ).toEqual(Object.entries(failures));
      await check(outcomeOf(reader));
    } finally {
      await reader.stop();
    }
  });
});
