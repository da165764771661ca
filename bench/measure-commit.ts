import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { build } from 'esbuild';
import { COMMON, REQUIRE } from '../bin/build/build-entry.js';
import { inlineShell } from '../bin/build/inline-shell.js';
import { slimBundle } from '../bin/build/slim-bundle.js';
import { MAX_GROUPS, MAX_GROUPS_BYTES } from '../lib/config/limits.js';
import { FUNCTION_SETTINGS } from '../lib/core/deployment.js';
import { dynaliteTable } from '../test/support/dynalite-table.js';
import { type LocalPlane, startLocalPlane } from '../test/support/local-plane.js';
import { BUCKET, invokeCold } from './commit/invoke-cold.js';
import type { Invocation } from './commit/messages.js';
import type { Figure, Measurement } from './figure.js';

/** Lambda allocates CPU in proportion to memory, and one vCPU at this size. */
const MEGABYTES_PER_VCPU = 1_769;

const IDS = Array.from({ length: MAX_GROUPS }, (_, index) => `g-${index}`);

/** Text that differs for each group and packs badly, and fills the group's share of a commit. */
const filler = (id: string): string[] =>
  Array.from(
    { length: Math.floor((MAX_GROUPS_BYTES / MAX_GROUPS - 400) / 72) },
    (_, line) => `echo ${createHash('sha256').update(`${id} ${line}`).digest('hex')}`,
  );

const script = (id: string) => ({ Plugin: 'vanilla', Properties: { Init: ['#!/bin/bash', ...filler(id)] } });

const cluster = (id: string) => ({
  Plugin: 'combo',
  Properties: { Flavors: [script(id), { Plugin: 'swarm/manager', Properties: { Cluster: id } }] },
});

const properties = (InstanceType: string, Flavor: object) => ({
  Allocation: { Size: 3 },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: {
      RunInstancesInput: { ImageId: 'ami-0abc', InstanceType },
      Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
    },
  },
  Flavor,
});

type Case = (type: string, plane: LocalPlane) => Promise<Invocation>;

const request =
  (flavor: (id: string) => object): Case =>
  async (type) => {
    const Specs = IDS.map((ID) => ({ ID, Properties: properties(type, flavor(ID)) }));
    const call = { jsonrpc: '2.0', id: 1, method: 'Group.CommitGroups', params: { Specs, Confirm: true } };
    return { name: 'group-api', event: JSON.stringify(call) };
  };

/** A file has at most 1 MB, so only an anchor reaches the limit of a commit. */
const upload: Case = async (type, { cloud }) => {
  const first = `&all ${JSON.stringify(properties(type, script('all')))}`;
  const Body = `groups:\n${IDS.map((id, index) => `  ${id}: { Properties: ${index === 0 ? first : '*all'} }\n`).join('')}`;
  const key = 'groups/all.yaml';
  await cloud.clients('bench').s3.send(new PutObjectCommand({ Bucket: BUCKET, Key: key, Body }));
  const detail = { bucket: { name: BUCKET }, object: { key, sequencer: `0${TYPES.indexOf(type)}` } };
  return {
    name: 'config-uploaded',
    event: JSON.stringify({ source: 'aws.s3', 'detail-type': 'Object Created', detail }),
  };
};

const TYPES = ['t3.small', 't3.medium'];

const CASES: Readonly<Record<string, Case>> = {
  'API, boot scripts': request(script),
  'API, clusters': request(cluster),
  upload,
};

/** The largest commit that is accepted, against the default memory and the timeout of the functions. */
export const measureCommit: Measurement = {
  name: 'commit',
  title: 'A commit of 1,000 groups and 5 MB',
  run: async () => {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
    const outfile = join(folder, 'function.mjs');
    await build({
      ...COMMON,
      entryPoints: ['bench/commit/function.ts'],
      outfile,
      banner: { js: REQUIRE },
      mainFields: ['module', 'main'],
      plugins: [inlineShell, slimBundle],
    });
    const figures: Figure[] = [];
    for (const [what, invocationOf] of Object.entries(CASES)) {
      const [plane, table] = [await startLocalPlane(), await dynaliteTable()];
      plane.cloud.createBucket(BUCKET);
      for (const type of TYPES) {
        const invocation = await invocationOf(type, plane);
        const { result, cpuSeconds, megabytes } = await invokeCold(outfile, plane, table, invocation);
        if (result !== '"committed"' && JSON.parse(result).result?.Groups.length !== MAX_GROUPS)
          throw new Error(`${what} was not committed: ${result.slice(0, 500)}`);
        const { memoryMegabytes, timeoutSeconds } = FUNCTION_SETTINGS[invocation.name];
        const step = `${what}, ${type === TYPES[0] ? 'new' : 'changed'}`;
        figures.push(
          { what: `${step}: peak memory`, value: megabytes, unit: 'MB', limit: { below: memoryMegabytes } },
          {
            what: `${step}: time at ${memoryMegabytes} MB`,
            value: (cpuSeconds * MEGABYTES_PER_VCPU) / memoryMegabytes,
            unit: 's CPU',
            limit: { below: timeoutSeconds },
            detail: `${cpuSeconds.toFixed(1)} s of one core`,
          },
        );
      }
      await Promise.all([plane.stop(), table.close()]);
    }
    return {
      figures,
      notes: [
        `Each commit runs in a fresh Node ${process.versions.node} (${process.arch}). The time is that of all its threads, divided by the function's share of a vCPU.`,
        'Calls to the table are signed and sent over HTTP. TLS, the latency of AWS and the wire format of the other services are not included. The groups have no instances yet.',
      ],
    };
  },
};
