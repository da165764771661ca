import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { groupId, logicalId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';

const slot = logicalId('10.0.1.10');
const allocation = { kind: 'logicalIds', logicalIds: [slot] } as const;
const Cluster = 'store';

const PROPERTIES: Readonly<Record<string, Json>> = {
  cluster: COMMANDS,
  containerd: { Image: '123456789012.dkr.ecr.eu-central-1.amazonaws.com/web:1' },
  etcd: {},
  zookeeper: {},
  mysql: { Cluster },
  postgres: POSTGRES_KEYS,
  'swarm/manager': { Cluster },
  'swarm/worker': { Cluster },
  'kubernetes/manager': { Cluster, Endpoint: 'kube.example.com:6443' },
  'kubernetes/worker': { Cluster },
};

const SHOW_OPTIONS = `echo "$SHELLOPTS $BASHOPTS"; words='a b'; printf '%s,' $words; echo`;

/** Runs a combo in which the flavor's first command after its settings handles a secret and shows the options, and its others are cut. */
const run = (Plugin: string, first: string) => {
  const script = (...Init: readonly string[]) => ({ Plugin: 'vanilla', Properties: { Init } });
  const flavors = flavorRegistry();
  const context = { stack: 'us', group: groupId('store'), allocation };
  const initOf = (name: string, properties: Json) =>
    flavors.find(name)?.prepare(properties, context, slot).init ?? '';
  const Properties = PROPERTIES[Plugin] ?? null;
  const own = initOf(Plugin, Properties);
  const commands = own.replace(/^#!.*\n\(\n(?:\w+='.*'\n)+/, '');
  const init = initOf('combo', [script('#!/bin/bash', first), { Plugin, Properties }, script('echo "$-"')]);
  expect(init).toContain(commands);
  const input = init.replace(commands, () => `key=SECRET; ${SHOW_OPTIONS}\n)\n`);
  const { stdout, stderr } = spawnSync('bash', ['-s'], {
    input: `curl() { return 7; }\n${input}`,
    encoding: 'utf8',
  });
  const [options, words, later] = stdout.split('\n');
  return { options, words, later, stderr };
};

it('tests every flavor that has a script of its own', () =>
  expect([...Object.keys(PROPERTIES), 'combo', 'vanilla'].sort()).toEqual(
    [...flavorRegistry().known].sort(),
  ));

it.each(Object.keys(PROPERTIES))(
  "keeps a user's shell options from %s, and for the user's later script",
  (name) => {
    const strict = run(name, "set -aeufxCo pipefail; shopt -s nullglob failglob; IFS=$'\\n\\t'");
    expect(strict).toMatchObject({
      options: run(name, ':').options,
      words: 'a,b,',
      later: expect.stringMatching(/e.*u.*x/),
    });
    expect(strict.stderr).toContain('+ Flavor=');
    expect(strict.stderr).not.toContain('SECRET');
  },
);
