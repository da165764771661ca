import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ListObjectsV2Command } from '@aws-sdk/client-s3';
import { ARCHIVE_PAGES_BELIEF, countArchivePages } from './archive-pages.js';
import { isReadBack, keyScript } from './client-key.js';
import { rowScript } from './client-row.js';
import { unlessDenied } from './denial.js';
import { isDeployed } from './deploy-allowed.js';
import { deployApp } from './deploy-app.js';
import type { Belief } from './judge.js';
import { type Life, membersOf, step } from './life.js';
import { secondsOf } from './look-back.js';
import { documentOf, productionStackOf } from './names.js';
import { type Plane, planeOf } from './plane.js';
import { DATABASE_OUTPUT } from './production-source.js';
import { ask, askByDocument, onlineNode } from './questions.js';
import { runScript } from './run-script.js';
import { outputOf, resourcesOf } from './stacks.js';
import { zonesWith } from './zones.js';

const APP = 'node --import tsx test/account/production-app.ts';
const READ_BACK = 'read back';
const STORED = 'in the bucket';

/** Deploys the production page's app as a stack of its own, writes a key and a row from a client, and waits for a backup. */
export async function playProduction(life: Life, region: string): Promise<void> {
  const { clients, tags, folder, signal, trail } = life;
  const stack = productionStackOf(life.stack);
  const name = "the production page's app";
  if (!isDeployed(trail, 'balancer')) {
    trail.skipped.push({ step: name, why: 'its PostgreSQL needs a load balancer' });
    return;
  }
  await unlessDenied(trail, name, async () => {
    const zones = (await zonesWith(clients.ec2, ['t3.small', 't3.micro'])).slice(0, 3);
    if (zones.length < 3) {
      trail.skipped.push({
        step: name,
        why: `it needs three zones with t3, and ${region} has ${zones.length}`,
      });
      return;
    }
    const context = { place: JSON.stringify({ region, zones, volumeKey: life.volumeKey }) };
    await step(life, 'production', `${name} is deployed as stack ${stack}`, () =>
      deployApp({ app: APP, isNewApp: true, output: 'production.out', stack, tags, folder, signal, context }),
    );
    const plane = await planeOf(stack, signal);
    await askByDocument(life, 'keyFromClient', () =>
      fromClient(life, plane, 'keyFromClient', {
        script: (value) => keyScript('etcd.prod.internal', value),
        isReadBack,
      }),
    );
    await askByDocument(life, 'rowFromClient', async () => {
      const access = JSON.parse(await outputOf(clients.cloudformation, stack, DATABASE_OUTPUT));
      return fromClient(life, plane, 'rowFromClient', {
        script: (value) => rowScript(access, value),
        isReadBack: (output, value) => output.trim() === value,
      });
    });
    await askByDocument(life, 'archivePages', () => countArchivePages(life, plane));
    await ask(life, 'firstBackup', async () => {
      await plane.holdfast(
        'group',
        'wait',
        'etcd',
        '--for',
        'cluster.backed-up',
        '--since',
        '2h',
        '--timeout',
        '20m',
      );
      for (const Bucket of await resourcesOf(clients.cloudformation, stack, 'AWS::S3::Bucket')) {
        const Prefix = `holdfast/${stack}/etcd/`;
        const { Contents = [] } = await clients.s3.send(new ListObjectsV2Command({ Bucket, Prefix }));
        if (Contents.some(({ Size = 0 }) => Size > 0)) return STORED;
      }
      return 'reported, but not in the bucket';
    });
  });
}

/** A script for a client that stores a value, and the test of its output. */
interface RoundTrip {
  readonly script: (value: string) => string;
  readonly isReadBack: (output: string, value: string) => boolean;
}

async function fromClient(life: Life, plane: Plane, name: string, trip: RoundTrip): Promise<string> {
  const { clients, stack, signal, trail } = life;
  const node = await onlineNode(clients.ssm, await membersOf(plane, 'web'));
  if (node === undefined) return 'no client is online';
  const value = randomUUID();
  const wait = (ms: number) => sleep(ms, undefined, { signal });
  const { answer } = await runScript(clients.ssm, documentOf(stack), node, trip.script(value), wait);
  trail.answers[`${name}: result`] = JSON.stringify(answer);
  return answer.kind === 'done' && trip.isReadBack(answer.output.stdout, value) ? READ_BACK : 'not read back';
}

export const PRODUCTION_BELIEFS: readonly Belief[] = [
  {
    name: 'production page',
    says: "the page's app deploys within half an hour, with three healthy members of etcd and two of PostgreSQL on Debian 13",
    source:
      'an estimate: NAT gateways and the control plane are created, and each member installs the agent and its software',
    observed: 'the time of `cdk deploy`',
    expected: { atMost: 1800, unit: 's' },
    seen: (trail) => secondsOf(trail, 'production'),
  },
  {
    name: 'key from a client',
    says: "a client fetches its certificate, resolves the cluster's names, and reads back the key that it has written",
    source: 'our own tests on real nodes, which have neither Route 53 nor security groups',
    observed: "curl on a client, through the cluster's name and a member's; the report has its output",
    expected: { is: READ_BACK },
    seen: ({ answers }) => answers.keyFromClient,
  },
  {
    name: 'row from a client',
    says: "a client reads its parameters, reaches PostgreSQL's primary by `connectionString`, and reads back the row that it has written",
    source:
      "AWS's documentation, which does not say whether a load balancer's HTTPS check accepts a P-256 certificate",
    observed: 'psql on a client, through the load balancer; the report has its output',
    expected: { is: READ_BACK },
    seen: ({ answers }) => answers.rowFromClient,
  },
  ARCHIVE_PAGES_BELIEF,
  {
    name: 'first backup',
    says: 'a member writes a backup to S3 within twenty minutes of the deployment',
    source: "our own tests on real nodes, against a model of S3's signatures",
    observed: '`group wait --for cluster.backed-up`, then ListObjectsV2',
    expected: { is: STORED },
    seen: ({ answers }) => answers.firstBackup,
  },
];
