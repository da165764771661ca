import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { INIT_TEMPLATES } from '../../lib/config/init-templates.js';
import { parseDocument } from '../../lib/config/parse-document.js';
import type { Json } from '../../lib/core/base/json.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { flavor } from '../../lib/plugin/index.js';
import { sourceFiles } from '../architecture/source-files.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';

const read = (file: string) => readFileSync(new URL(`../../examples/${file}`, import.meta.url), 'utf8');
const localRow = /^.*they are for the local cloud.*$/m.exec(read('README.md'))?.[0] ?? '';
const FILES = sourceFiles(['examples'], /\.(?:json|yaml)$/)
  .filter(({ text }) => text.includes('RunInstancesInput'))
  .map(({ path }) => path.slice('examples/'.length))
  .filter((file) => !localRow.includes(`\`${file}\``));

type Groups = readonly { readonly id: string; readonly properties: Json }[];

const groupsOf = (file: string): Groups => {
  const parsed = parseDocument(read(file), { file, flavors: flavorRegistry() });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.issues));
  return parsed.groups;
};

const answerHooks = async (plane: LocalPlane, groups: Groups) => {
  for (const { id: ID } of groups.filter(({ properties }) => Object(properties).Hooks?.BeforeService))
    for (const { id: Instance } of plane.members(ID))
      await plane.api('Group.CompleteHook', { ID, Instance, Hook: 'BeforeService', Result: 'done' });
};

/** A drill names the archive of the group `postgres` in place of its example, as its page says. */
const withRealArchive = async (plane: LocalPlane, properties: Json): Promise<Json> => {
  const flavor = Object(properties).Flavor;
  if (flavor?.Properties?.Restore === undefined) return properties;
  await plane.clock.advance(600_000);
  const source = JSON.stringify(await plane.api('Group.DescribeGroup', { ID: 'postgres' }));
  const Restore = { From: /s3:\/\/[^"]+/.exec(source)?.[0] };
  return { ...Object(properties), Flavor: { ...flavor, Properties: { ...flavor.Properties, Restore } } };
};

/** Commits the documents in turn, and gives each half an hour to converge. */
const outcomeOf = async (...documents: readonly Groups[]) => {
  const { checksMs, installMs } = AWS_TIMINGS;
  // The examples' flavor plugins connect to their software. This one asks its model instead.
  const plugin = flavor({
    prepare: () => ({ init: '#!/bin/sh' }),
    healthy: ({ instance }) => (plane.machines.serves(instance.id) ? 'healthy' : 'unhealthy'),
  });
  const plane: LocalPlane = await startLocalPlane({
    strict: false,
    plugins: { 'acme/memcached': plugin, 'acme/redis': plugin },
    timing: { ec2: { checksMs }, machines: { installMs } },
  });
  try {
    let converged = false;
    for (const groups of documents) {
      const Specs = await Promise.all(
        groups.map(async ({ id, properties }) => ({
          ID: id,
          Properties: await withRealArchive(plane, properties),
        })),
      );
      await plane.api('Group.CommitGroups', { Specs });
      converged = false;
      for (let minute = 0; minute < 30 && !converged; minute += 1) {
        await plane.clock.advance(60_000);
        await answerHooks(plane, groups);
        converged = true;
        for (const { ID } of Specs) converged &&= (await plane.api('Group.DescribeGroup', { ID })).Converged;
      }
    }
    const live = documents.flat().flatMap(({ id }) => plane.members(id));
    return { converged, terminated: plane.cloud.ec2.books.all().length - live.length };
  } finally {
    await plane.stop();
  }
};

/** The examples that continue another one. */
const NEEDS: Readonly<Record<string, readonly string[]>> = {
  'tasks/join.yaml': ['tasks/join-old.yaml'],
  'tasks/postgres-drill.yaml': ['postgres.yaml'],
};

describe("at AWS's timings", () => {
  it.each(FILES)('%s converges without a termination', async (file) => {
    const files = [...(NEEDS[file] ?? []), file];
    expect(await outcomeOf(...files.map(groupsOf))).toEqual({ converged: true, terminated: 0 });
  });

  it.each(Object.entries(INIT_TEMPLATES))(
    'the template %s converges without a termination',
    async (_, { groups }) => {
      expect(await outcomeOf(groups)).toEqual({ converged: true, terminated: 0 });
    },
  );

  it('quickstart.json, which is for the local cloud, loses instances', async () => {
    expect((await outcomeOf(groupsOf('quickstart.json'))).terminated).toBeGreaterThan(0);
  });
});
