import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { InvokeCommand } from '@aws-sdk/client-lambda';
import { App, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { gitlabPipelineRoles, pipelineRoles } from '../../examples/pipelines/roles.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { type RunningHttpServer, serveJsonEndpoints } from '../../lib/local/serve.js';
import { completed } from '../support/completed.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { fakeBundles } from '../support/synthesized.js';
import { GIT_COMMIT, gitlab, PIPELINES } from './pipeline-scripts.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

let plane: LocalPlane;
let server: RunningHttpServer;
let folder: string;
beforeAll(async () => {
  plane = await startLocalPlane();
  const { lambda } = plane.cloud.clients('user');
  const rpc = async (request: unknown): Promise<unknown> => {
    const answer = await completed(plane.clock, () =>
      lambda.send(new InvokeCommand({ FunctionName: plane.groupApi, Payload: JSON.stringify(request) })),
    );
    // The pipeline waits in real time, the control plane works in its own.
    await plane.clock.advance(30_000);
    return JSON.parse(answer.Payload?.transformToString() ?? 'null');
  };
  // One at a time: each moves the clock.
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = (request: unknown): Promise<unknown> => {
    last = last.then(() => rpc(request));
    return last;
  };
  server = await serveJsonEndpoints(0, { rpc: inTurn });
  folder = mkdtempSync(join(tmpdir(), 'holdfast-pipeline-'));
  mkdirSync(join(folder, 'groups'));
});
afterAll(async () => {
  await server.close();
  await plane.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs a script as both runners do, with the CLI of this checkout on the local cloud. */
const play = (script: string): Promise<{ readonly exitCode: number | null; readonly out: string }> =>
  new Promise((resolve) => {
    const npx = `npx() { shift; ${process.execPath} ${join(ROOT, 'bin/holdfast.js')} --url ${server.url} "$@"; }`;
    const run = spawn('bash', ['-eo', 'pipefail', '-c', `${npx}\n${GIT_COMMIT} -m Change\n${script}`], {
      cwd: folder,
    });
    let out = '';
    run.stdout.on('data', (text) => {
      out += text;
    });
    run.stderr.on('data', (text) => {
      out += text;
    });
    run.on('close', (exitCode) => resolve({ exitCode, out }));
  });
const declare = (id: string, size: number): void =>
  writeFileSync(
    join(folder, 'groups', `${id}.json`),
    JSON.stringify({ groups: { [id]: { Properties: cattle(id, size).Properties } } }),
  );

describe.each(PIPELINES)('the pipeline for %s', (name, plan, commit) => {
  const id = name.replace(' ', '-').toLowerCase();

  it('writes the plan for the comment, changes nothing, then commits and waits', async () => {
    declare(id, 2);
    const planned = await play(plan);
    expect(planned, planned.out).toMatchObject({ exitCode: 0 });
    const comment = readFileSync(join(folder, 'plan.md'), 'utf8');
    expect(comment).toContain(`#### \`${id}\``);
    expect(comment).toContain('```diff\n+ {');
    expect((await plane.api('Group.List', {})).Groups.map(({ ID }) => ID)).not.toContain(id);
    const committed = await play(commit);
    expect(committed, committed.out).toMatchObject({ exitCode: 0 });
    expect(await plane.api('Group.DescribeGroup', { ID: id })).toMatchObject({ Converged: true });
  }, 240_000);

  it('fails when a document is refused', async () => {
    writeFileSync(join(folder, 'groups', `${id}.json`), '{ "groups": { "web": {} } }');
    expect((await play(plan)).exitCode).not.toBe(0);
    expect((await play(commit)).exitCode).not.toBe(0);
    rmSync(join(folder, 'groups', `${id}.json`));
  }, 240_000);
});

it('gives pull requests read access, and lets only the main branch commit', () => {
  const stack = new Stack(new App(), 'Shop');
  pipelineRoles(stack, new ControlPlane(stack, 'Plane', { bundles: fakeBundles() }), 'shop/infra');
  const template = Template.fromStack(stack);
  const subjectOf = (id: string): string =>
    JSON.stringify(
      Object.entries(template.findResources('AWS::IAM::Role')).find(([name]) => name.startsWith(id))?.[1]
        .Properties.AssumeRolePolicyDocument,
    );
  expect(subjectOf('PipelineReads')).toContain('"repo:shop/infra:pull_request"');
  expect(subjectOf('PipelineCommits')).toContain('"repo:shop/infra:ref:refs/heads/main"');
  const invokes = (id: string): string =>
    JSON.stringify(
      Object.entries(template.findResources('AWS::IAM::Policy')).find(([name]) => name.startsWith(id))?.[1],
    );
  expect(invokes('PipelineReads')).not.toContain('GroupApicommit');
  expect(invokes('PipelineCommits')).toContain('GroupApicommit');
  expect(invokes('PipelineCommits')).not.toContain('GroupApidestroy');
});

it('trusts GitLab tokens through an existing provider: any branch reads, only main commits', () => {
  const stack = new Stack(new App(), 'Shop');
  const providerArn = 'arn:aws:iam::123456789012:oidc-provider/gitlab.com';
  gitlabPipelineRoles(stack, { grantRead: () => {}, grantCommit: () => {} }, 'shop/infra', { providerArn });
  const resources = Object.values<{ Properties: { AssumeRolePolicyDocument?: { Statement: unknown[] } } }>(
    Template.fromStack(stack).toJSON().Resources,
  );
  expect(resources.flatMap(({ Properties }) => Properties.AssumeRolePolicyDocument?.Statement)).toMatchObject(
    ['*', 'main'].map((branch) => ({
      Principal: { Federated: providerArn },
      Condition: {
        StringEquals: { 'gitlab.com:aud': gitlab['.holdfast'].id_tokens.AWS_TOKEN.aud },
        StringLike: { 'gitlab.com:sub': `project_path:shop/infra:ref_type:branch:ref:${branch}` },
      },
    })),
  );
});
