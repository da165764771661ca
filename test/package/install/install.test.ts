import { spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addAccountResource } from '../../../lib/local/account/account.js';
import { parseTemplateForLocalCloud } from '../../../lib/local/account/template-groups.js';
import { startLocalPlane } from '../../support/local-plane.js';
import { gitRepository, pack, ROOT } from '../pack.js';
import { STOCK_APP_FILES } from './stock-app.js';

const work = mkdtempSync(join(tmpdir(), 'holdfast-install-'));
const cli = join(work, 'cli');
const repository = join(work, 'repository');
const app = join(repository, 'examples', 'cdk-app');
let unreachable: string | undefined;
afterAll(() => rmSync(work, { recursive: true, force: true }));

/** The default of Git for Windows. It applies to the clone from which npm builds the package. */
const AUTOCRLF = { GIT_CONFIG_COUNT: '1', GIT_CONFIG_KEY_0: 'core.autocrlf', GIT_CONFIG_VALUE_0: 'true' };

const run = (cwd: string, command: string, ...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, ...AUTOCRLF, npm_config_loglevel: 'error' },
  });
  return { status, stdout, stderr, said: `${stdout}${stderr}` };
};

/** What npm says when there is no network, or not the one that it is set up for. */
const NO_NETWORK = /\b(?:ENOTFOUND|EAI_AGAIN|ETIMEDOUT|ECONNREFUSED|ECONNRESET|ENETUNREACH)\b/;

const install = (folder: string, ...packages: readonly string[]): void => {
  const { status, said } = run(
    folder,
    'npm',
    'install',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    ...packages,
  );
  if (status === 0) return;
  if (!NO_NETWORK.test(said)) throw new Error(`npm install failed: ${said}`);
  unreachable = said;
};

beforeAll(() => {
  mkdirSync(cli);
  writeFileSync(join(cli, 'package.json'), '{ "private": true, "type": "module" }\n');
  install(cli, gitRepository(repository));
  if (unreachable !== undefined) {
    console.error(`SKIPPED: the package cannot be installed, since npm has no network: ${unreachable}`);
    return;
  }
  // Stands for `npm ci` in the checkout.
  symlinkSync(join(ROOT, 'node_modules'), join(repository, 'node_modules'));
  install(app);
});

describe('the package, installed from git with core.autocrlf into an empty folder', () => {
  it('contains every file that its README links to', ({ skip }) => {
    skip(unreachable !== undefined);
    const installed = join(cli, 'node_modules', 'holdfast');
    const links = readFileSync(join(installed, 'README.md'), 'utf8').matchAll(/\]\((?!https?:)([^)#]+)/g);
    const paths = [...links].map(([, path = '']) => path);
    expect(paths).toContain('docs/start/tour.md');
    expect(paths.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
  });

  it('runs the local cloud until the quickstart has converged', async ({ skip }) => {
    skip(unreachable !== undefined);
    const url = 'http://127.0.0.1:4792';
    // A group of processes, since npx starts the CLI as its own.
    const cloud = spawn('npx', ['holdfast', 'up', '--fresh', '--port', '4792'], { cwd: cli, detached: true });
    const said: string[] = [];
    for (const stream of [cloud.stdout, cloud.stderr]) stream.on('data', (it) => said.push(String(it)));
    const ended = new Promise<void>((resolve) => cloud.on('exit', () => resolve()));
    try {
      const converged = new Promise<boolean>((resolve) => {
        cloud.stdout.on('data', () => said.join('').includes('second terminal') && resolve(true));
        void ended.then(() => resolve(false));
      });
      expect(await converged, said.join('')).toBe(true);
      const { stdout } = run(cli, 'npx', 'holdfast', 'group', 'ls', '--json', '--url', url);
      expect(JSON.parse(stdout).groups).toMatchObject([
        { id: 'managers', declared: 3, converged: true },
        { id: 'workers', declared: 4, converged: true },
      ]);
    } finally {
      if (cloud.pid !== undefined) process.kill(-cloud.pid, 'SIGINT');
      await ended;
    }
  });

  it('validates documents, and says where one is wrong', ({ skip }) => {
    skip(unreachable !== undefined);
    const example = 'node_modules/holdfast/examples/aws-quickstart.yaml';
    expect(run(cli, 'npx', 'holdfast', 'group', 'validate', example)).toMatchObject({
      status: 0,
      stderr: '',
    });
    const text = readFileSync(join(cli, example), 'utf8').replace('Size: 2', 'Sise: 2');
    writeFileSync(join(cli, 'wrong.yaml'), text);
    const { status, said } = run(cli, 'npx', 'holdfast', 'group', 'validate', 'wrong.yaml');
    expect(status).toBe(2);
    expect(said).toMatch(/wrong\.yaml:\d+:\d+ groups\.web\.Properties\.Allocation\.Sise: unknown key/);
  });

  it('gives editors its schema', ({ skip }) => {
    skip(unreachable !== undefined);
    const script =
      "import schema from 'holdfast/schema.json' with { type: 'json' }; console.log(schema.$schema)";
    expect(run(cli, process.execPath, '--input-type=module', '-e', script).stdout).toContain(
      'json-schema.org',
    );
  });
});

describe('the package, installed into an app from `cdk init`', () => {
  const shop = join(work, 'shop');

  beforeAll(() => {
    if (unreachable !== undefined) return;
    mkdirSync(shop);
    const cdk = join(ROOT, 'node_modules', '.bin', 'cdk');
    const { status, said } = run(shop, cdk, 'init', 'app', '--language', 'typescript', '--generate-only');
    expect(status, said).toBe(0);
    // `cdk init` pins its CLI but not the library, whose newest release may need a newer CLI.
    const { devDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    // The example app's installation has built the repository.
    install(
      shop,
      pack(work, repository, '--ignore-scripts'),
      `aws-cdk-lib@${devDependencies['aws-cdk-lib']}`,
    );
    for (const [file, text] of Object.entries(STOCK_APP_FILES)) writeFileSync(join(shop, file), text);
  });

  it('compiles, and lets Jest test a stack and both kinds of plugin', ({ skip }) => {
    skip(unreachable !== undefined);
    expect(run(shop, 'npm', 'run', '--silent', 'build')).toMatchObject({ status: 0, said: '' });
    const { status, said } = run(shop, 'npm', 'test');
    expect(status, said).toBe(0);
    expect(stripVTControlCharacters(said)).toContain('Test Suites: 3 passed, 3 total');
  });

  it('compiles and synthesizes the example with StatefulGroup, without a warning or a lint error', ({
    skip,
  }) => {
    skip(unreachable !== undefined);
    const example = join(shop, 'node_modules', 'holdfast', 'examples', 'cdk-app');
    cpSync(join(example, 'production.ts'), join(shop, 'bin', 'shop.ts'));
    cpSync(join(example, 'scripts'), join(shop, 'scripts'), { recursive: true });
    expect(run(shop, 'npm', 'run', '--silent', 'build')).toMatchObject({ status: 0, said: '' });
    const { status, said } = run(shop, 'npx', 'cdk', 'synth', '--quiet', '--strict');
    expect(status, said).toBe(0);
    const template = join(shop, 'cdk.out', 'Prod.template.json');
    const { groups } = parseTemplateForLocalCloud(readFileSync(template, 'utf8'), 'eu-west-1');
    expect(groups.map(({ id }) => id)).toEqual(['etcd', 'postgres', 'jenkins']);
    skip(run(shop, 'cfn-lint', '--version').status !== 0, 'cfn-lint is not installed');
    // W3005: the CDK states dependencies that a reference already implies.
    const lint = run(shop, 'cfn-lint', '--region', 'eu-west-1', '--ignore-checks', 'W3005', '--', template);
    expect(lint).toMatchObject({ status: 0, said: '' });
  });

  it('gives `import` and `require` the same classes', ({ skip }) => {
    skip(unreachable !== undefined);
    const script = `Promise.all([import('holdfast'), import('holdfast/plugin')]).then(([constructs, kit]) =>
      console.log(JSON.stringify([
        constructs.ControlPlane === require('holdfast').ControlPlane,
        kit.ProviderError === require('holdfast/plugin').ProviderError,
      ])))`;
    expect(run(shop, process.execPath, '-e', script).said).toBe('[true,true]\n');
  });
});

describe('the example app, installed in a checkout', () => {
  const source = join(app, 'app.ts');
  const changed = (from: string, to: string): void => {
    const text = readFileSync(source, 'utf8');
    expect(text).toContain(from);
    writeFileSync(source, text.replace(from, to));
  };

  const synthesized = (stack: string, region: string) =>
    parseTemplateForLocalCloud(readFileSync(join(app, 'cdk.out', `${stack}.template.json`), 'utf8'), region);

  it.for([
    { stack: 'Shop', flags: [], ids: ['web', 'managers'] },
    // The first case has compiled all apps.
    { stack: 'Web', flags: ['--app', 'node out/web.js'], ids: ['site'] },
    { stack: 'Etcd', flags: ['--app', 'node out/etcd.js'], ids: ['store'] },
  ])(
    'compiles and synthesizes $stack, whose groups converge, roll and are destroyed',
    async ({ stack, flags, ids }, { skip }) => {
      skip(unreachable !== undefined);
      const { status, said } = run(app, 'npx', 'cdk', 'synth', '--quiet', ...flags);
      expect(said).not.toMatch(/error|holdfast:/i);
      expect(status).toBe(0);
      const { facts, groups } = synthesized(stack, 'eu-west-1');
      expect(groups.map(({ id }) => id)).toEqual(ids);
      const plane = await startLocalPlane();
      try {
        for (const { Kind, ID, Fields } of facts)
          expect(await addAccountResource(plane.cloud, Kind, ID, Fields)).toEqual([]);
        for (const type of ['t3.small', 't3.medium']) {
          const Specs = groups.map(({ id, properties }) => ({
            ID: id,
            Properties: JSON.parse(JSON.stringify(properties).replace('t3.small', type)),
          }));
          await plane.api('Group.CommitGroups', { Specs });
          for (const { id: ID } of groups) {
            await plane.until(ID, async () => (await plane.api('Group.DescribeGroup', { ID })).Converged);
            expect(new Set(plane.members(ID).map(({ instanceType }) => instanceType))).toEqual(
              new Set([type]),
            );
          }
        }
        for (const { id: ID } of groups) await plane.api('Group.Destroy', { ID });
        for (const { id: ID } of groups) await plane.until(ID, async () => plane.members(ID).length === 0);
      } finally {
        await plane.stop();
      }
    },
  );

  it('does not compile with a key that is misspelled', ({ skip }) => {
    skip(unreachable !== undefined);
    changed('Allocation: { Size: 4 }', 'Allocation: { Sise: 4 }');
    const { status, said } = run(app, 'npx', 'tsc', '--noEmit');
    expect(status).not.toBe(0);
    expect(said).toContain("'Sise' does not exist in type");
    changed('Allocation: { Sise: 4 }', 'Allocation: { Size: 4 }');
  });

  it('does not synthesize with invalid values, and reports all of them', ({ skip }) => {
    skip(unreachable !== undefined);
    changed("Bake: '2m'", "Bake: '2 minutes'");
    changed("Plugin: 'swarm/manager'", "Plugin: 'swram/manager'");
    const { status, said } = run(app, 'npx', 'cdk', 'synth', '--quiet');
    expect(status).not.toBe(0);
    expect(said).toContain('groups.web.Properties.Updating.Canary.Bake: must be a duration');
    expect(said).toContain(
      "groups.managers.Properties.Flavor.Plugin: Failed to find Flavor plugin 'swram/manager'",
    );
  });

  it('synthesizes the swarm of one construct, with an account and without one', ({ skip }) => {
    skip(unreachable !== undefined);
    const example = join(repository, 'examples', 'swarm-cluster');
    // It installs as the other app does.
    const installs = (folder: string) => [
      readFileSync(join(folder, '.npmrc'), 'utf8'),
      JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).dependencies,
    ];
    expect(installs(example)).toEqual(installs(app));
    cpSync(join(example, 'app.ts'), source);
    const zones = { 'availability-zones:account=123456789012:region=eu-west-1': ['a', 'b', 'c'] };
    writeFileSync(join(app, 'cdk.context.json'), JSON.stringify(zones));
    // The CDK remembers there whose account a key was.
    const home = `CDK_HOME=${join(app, 'home')}`;
    const synth = (...env: readonly string[]) =>
      run(app, 'env', home, ...env, 'npx', 'cdk', 'synth', '--quiet');
    const { status, said } = synth('CDK_DEFAULT_ACCOUNT=123456789012', 'AWS_REGION=eu-west-1');
    expect(said).not.toMatch(/error/i);
    expect(status).toBe(0);
    const { groups } = synthesized('Swarm', 'eu-west-1');
    expect(groups.map(({ id }) => id)).toEqual(['swarm-managers', 'swarm-web', 'swarm-batch']);
    const withoutAccount = synth('CDK_DEFAULT_ACCOUNT=');
    expect(withoutAccount.said).not.toMatch(/error|metadataHopLimit/i);
    expect(withoutAccount.status).toBe(0);
    const subnets = synthesized('Swarm', 'eu-west-1').facts.filter(({ Kind }) => Kind === 'subnets');
    expect(new Set(subnets.map(({ Fields }) => Fields?.zone)).size).toBe(3);
  });
});
