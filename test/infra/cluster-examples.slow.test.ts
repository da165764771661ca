import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type ClusterExampleName, clusterExample, Software } from '../../lib/index.js';
import { messagesOf, templateOf } from '../support/cdk-assembly.js';
import { membersOf, statefulApp } from '../support/stateful-app.js';

const FOLDER = new URL('../../examples/', import.meta.url);
const textOf = (name: string) => readFileSync(new URL(`${name}.yaml`, FOLDER), 'utf8');
const NAMES = readdirSync(FOLDER)
  .flatMap((file) => /^(.+)\.yaml$/.exec(file)?.[1] ?? [])
  .filter((name) => textOf(name).includes('Plugin: cluster')) as ClusterExampleName[];

/** A template's text with its references left out. */
const joined = (value: unknown): string =>
  typeof value === 'string' ? value : (Object(value)['Fn::Join']?.[1].map(joined).join('') ?? '');

describe('clusterExample', () => {
  it("gives a StatefulGroup each example's flavor, and the ports of its header", () => {
    const { stack, group } = statefulApp();
    for (const [index, name] of NAMES.entries())
      group(name, { software: Software.cluster(clusterExample(name)), members: membersOf(3, 10 + index) });
    const resources = Object.values(templateOf(stack).Resources);
    expect(messagesOf(stack, 'error')).toEqual([]);
    for (const name of NAMES) {
      const declared = resources.find(({ Properties }) => Properties?.GroupId === name)?.Properties
        ?.Properties;
      expect(JSON.parse(joined(declared)).Flavor.Properties).toEqual({
        Quorum: 'majority',
        ...parse(textOf(name)).groups[name].Properties.Flavor.Properties,
      });
      const [header = ''] = textOf(name).split('\ngroups:');
      const { port, memberPorts } = clusterExample(name);
      expect(new Set(header.match(/(?<= )\d{4,5}\b/g)?.map(Number))).toEqual(new Set([port, ...memberPorts]));
    }
  }, 120_000);

  // A changed Init replaces the members of every app that uses the example, so a release that changes one says so in the changelog.
  it('has the known boot scripts', () => {
    const hashOf = (name: ClusterExampleName) =>
      createHash('sha256').update(clusterExample(name).commands.init).digest('hex').slice(0, 8);
    expect(NAMES.map((name) => `${name} ${hashOf(name)}`)).toMatchInlineSnapshot(`
      [
        "mongodb 589f6207",
        "nats 6b5112bd",
        "nomad 0fcf1ee5",
        "opensearch c78b3392",
        "valkey a9b2287d",
        "vault 880a29ca",
      ]
    `);
  });

  it('lists the examples for an unknown name', () => {
    expect(() => clusterExample('kafka' as never)).toThrow(`no example "kafka"; known: ${NAMES.join(', ')}`);
  });
});
