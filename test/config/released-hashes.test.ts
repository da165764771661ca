import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { goodProperties, parse } from './group-text.js';

const textOf = (file: string): string =>
  readFileSync(new URL(`../../examples/${file}`, import.meta.url), 'utf8');

/** As InfraKit's README has it, without a first line for the shell. */
const INFRAKIT = `[{ "Plugin": "group", "Properties": { "ID": "aws-example", "Properties": {
  "Allocation": { "Size": 1 },
  "Instance": { "Plugin": "aws/ec2-instance", "Properties": {
    "RunInstancesInput": { "ImageId": "ami-0abc", "KeyName": "holdfast",
      "Placement": { "AvailabilityZone": "eu-west-1a" }, "SecurityGroupIds": ["sg-1"] },
    "Tags": { "Name": "infrakit-example" } } },
  "Flavor": { "Plugin": "vanilla", "Properties": { "Init": ["sh -c \\"echo 'Hello, World!' > /hello\\""] } } } } }]`;

/** Without quotes, in quotes of its own and with an anchor: read as it is written, since the first release. */
const LOOSE = `{ID: web, Properties: {Allocation: {Size: 2}, Instance: {Plugin: aws/ec2-instance, Properties:
  {RunInstancesInput: {ImageId: ami-0abc, KeyName: 'a b'}, Tags: &t {url: http://x/y#z}}},
  Flavor: {Plugin: vanilla, Properties: {Init: ['#!/bin/sh', echo hello], Tags: *t}}}}`;

/** The quickstart as it was released, before it retried the installation and stopped at an error. */
const QUICKSTART = textOf('aws-quickstart.yaml')
  .replace(/ +- set -e\n/, '')
  .replace(/until (dnf install -y nginx); .*/, '$1');

/** The web tier as it was released, with Amazon Linux's root device and without retries. */
const CATTLE = textOf('cattle.yaml')
  .replace(/resolve:ssm:.*/, 'ami-0abc')
  .replace('/dev/sda1', '/dev/xvda')
  .replace(/( +- )until .*/, '$1apt-get update -y\n$1apt-get install -y nginx');

/** The local demo as it was released, before it named instance profiles. */
const demo = (file: string): string => textOf(file).replace(/"IamInstanceProfile".*/g, '');

/** Instances carry these as a tag. Another hash for the same document would replace them all. */
it.each([
  [QUICKSTART, ['utglr2rnwrkhlirtnhur6pfmzqdq354q']],
  [demo('broken.json'), ['x5c247tbsqkv4e5phhnppbbs3t7plb5i']],
  [CATTLE, ['ye73jrcuukn3rwgcwykpyqtsnx3uyh3k']],
  ['combo.yaml', ['d4trsgua5mssdw57lyht2dpk4i42xvag']],
  ['containerd.json', ['fprlcbm6w57fle26ts6dt22yqduyhum7']],
  ['etcd.json', ['4otbj5oybmadyvtb65wjqeqfck6qckjh']],
  ['kubernetes.yaml', ['jko6znr6nojq6z76fz6azl6uuwwu3bwb', 'vemrb4zjwioozdiiuex55ytbjv2yhbsp']],
  ['mixed.yaml', ['7jxesq3orjbn7ou3cknx2qbd2edmifve']],
  ['mysql.json', ['dki2ifnc6e57fk2rng6keh2sag6yul4x']],
  ['pets.json', ['znfrmolrcc64cf74ynmgn7owx53rzwfy']],
  [demo('quickstart.json'), ['2zoglu4kdwyh2gsbwuo5oddc3i5xkfjq', 'l6cskdtxlnwocvmt3625vooydg3xclsi']],
  [demo('rolling.json'), ['xbgkmvoq66wcw4wgnhlddyi57ejixdke']],
  ['several-groups.json', ['tbppf3yzhauaywmq7pxvklchsutyprtn', 'pj7i4nwujf6jvbskamy6agnvsnk43xnf']],
  ['swarm.json', ['y3c3nfwm53wsotsl2lswjjidinpssnca', 'fl2epdntsko4gwwlsdz6i36f2dx7gltu']],
  ['v1-form.yaml', ['gjrpabiqgl3wgz6z5ibfy54naiv6bojp', 'hlylgpww2fiuz3krixs7npqvc3q5c4pq']],
  ['zookeeper.json', ['2pvjzcdqgqknetzolajhlcndrsl72tnm']],
  [INFRAKIT, ['7eivesmoxozyvo5uhcu7npytzygfp6zw']],
  [LOOSE, ['3tmdobpfgt4qbnzjhr6xg7kw7av2tccd']],
  [JSON.stringify({ ID: 'web', Properties: goodProperties() }), ['c27sssclchqazcq42nfyrucqs6srxldq']],
])('keeps the config hash of a released document: %.30j', (text, hashes) => {
  const parsed = parse(/^[a-z0-9-]+\.(?:json|yaml)$/.test(text) ? textOf(text) : text);
  expect(parsed.ok ? parsed.groups.map(({ spec }) => spec.configHash) : parsed.issues).toEqual(hashes);
});
