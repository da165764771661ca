import { statSync } from 'node:fs';
import { Stack } from 'aws-cdk-lib';
import { beforeAll, describe, expect, it } from 'vitest';
import { builtDocuments } from '../../bin/build/built-documents.js';
import { deployedDocumentName } from '../../lib/aws/ssm-node-shell.js';
import { FUNCTION_NAMES, type FunctionName } from '../../lib/core/deployment.js';
import { unpackDocumentNames } from '../../lib/core/document-names.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { readBuiltDocuments as readDocuments } from '../../lib/infra/bundles.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { releasedTemplate } from '../support/released.js';
import { TEST_DOCUMENTS } from '../support/scenario/scenario-flavor.js';
import { fakeBundles, type Synthesized, synthesized, synthesizedWith } from '../support/synthesized.js';
import { testApp } from '../support/test-app.js';
import { testFolder } from '../support/test-folder.js';

const all = [...nodeDocuments, ...TEST_DOCUMENTS];
const namesOf = (some: typeof all) => some.map(({ name }) => name).sort();
const known = (name: FunctionName): Readonly<Record<string, string>> =>
  unpackDocumentNames(synthesized().environmentOf(name).HOLDFAST_DOCUMENTS);
/** Of the path of the only control plane in our stack. */
const PLANE = '149a85';
const made = () =>
  Object.entries(synthesized().template.Resources).filter(([, it]) => it.Type === 'AWS::SSM::Document');

describe('the documents', () => {
  it('are created for each flavor script, with a new version for each change', () => {
    expect(made()).toHaveLength(all.length);
    for (const [, { Properties: { Name, ...properties } = {} }] of made()) {
      expect(properties).toEqual({
        Content: expect.objectContaining({ schemaVersion: '2.2' }),
        DocumentFormat: 'JSON',
        DocumentType: 'Command',
        TargetType: '/AWS::EC2::Instance',
        UpdateMethod: 'NewVersion',
      });
    }
  });

  it('are deployed as they were built, with the key if they write secrets, although the template stores shared functions once', () => {
    const { template, values } = synthesized();
    const key = `"SecretsKey='${synthesized().environmentOf('reconcile').HOLDFAST_SECRETS_KEY_ARN}'",`;
    const deployed = made().map(([, it]) => JSON.stringify(values.resolve(it.Properties?.Content)));
    // The agent joins the items of `runCommand` with line breaks.
    const asRun = (json: string) =>
      JSON.parse(json, (name, value) => (name === 'runCommand' ? value.join('\n') : value));
    expect(deployed.map((it) => asRun(it.replace(key, '')))).toEqual(
      builtDocuments(all).map(({ content }) => asRun(JSON.stringify(content))),
    );
    expect(
      all
        .filter((_, index) => deployed[index]?.includes(key))
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['kubernetes-rotate', 'swarm-recover', 'swarm-rotate']);
    const shared = Object.values(template.Mappings?.[`Scripts${PLANE}`]?.sh ?? {}).map(String);
    expect(shared.length).toBeGreaterThan(0);
    expect(shared.length).toBeLessThanOrEqual(200);
    expect(shared.filter((text) => text.length > 4_096)).toEqual([]);
  });

  it('are named after the stack and control plane, except older ones that CloudFormation named', () => {
    const { template, values } = synthesized();
    const named = made().map(([id, it]) => values.text(it.Properties?.Name ?? `by CloudFormation: ${id}`));
    expect(named.filter((it) => !it.startsWith('by CloudFormation'))).toEqual(
      [
        'cluster-look',
        'cluster-act',
        'cluster-fence',
        'etcd-stop',
        'etcd-leave',
        'etcd-fence',
        'etcd-backup',
        'etcd-restore',
        'kubernetes-drain-planned',
        'mysql-drain-unhealthy',
        'mysql-leave',
        'mysql-fence',
        'mysql-backup',
        'mysql-restore',
        'postgres-backup',
        'swarm-drain-planned',
        'swarm-bind',
        'swarm-fence',
        'vanilla-look',
        'vanilla-stop',
        'vanilla-first-boot',
        'vanilla-writes',
        'zookeeper-stop',
        'zookeeper-leave',
        'zookeeper-fence',
        'zookeeper-backup',
        'zookeeper-restore',
        'tenant-look',
        'tenant-leave',
      ].map((it) => `holdfast-51af3dc0-${PLANE}-${it}`),
    );
    expect(JSON.stringify(template)).toContain('AWS::StackId');
  });

  it('are found by name, and the older ones also by the names that the first release reads', () => {
    const released = releasedTemplate('0.1.0');
    const older = Object.entries(released.Resources).filter(([, it]) => it.Type === 'AWS::SSM::Document');
    const names = known('reconcile');
    const found = namesOf(all).map((it) => deployedDocumentName(names, it));
    expect(found.sort()).toEqual(
      made()
        .map(([id]) => synthesized().values.text({ Ref: id }))
        .sort(),
    );
    // Only the tests' own have moved.
    const kept = older.map(([id]) => id).filter((id) => !id.includes('Tenant'));
    expect(Object.values(names)).toEqual(expect.arrayContaining(kept));
  });

  it('are known to the functions that send them, by name or by prefix', () => {
    const count = (name: FunctionName) => Object.keys(known(name)).length;
    expect(Object.fromEntries(FUNCTION_NAMES.map((name) => [name, count(name)]))).toEqual({
      reconcile: 22,
      'check-health': 7,
      'group-api': 7,
      sweep: 7,
      'config-uploaded': 0,
      'instance-changed': 0,
      'start-rollout': 0,
    });
  });

  it('fail before deployment when they have not been built', () => {
    const empty = testFolder();
    expect(() => readDocuments(empty)).toThrow('run npm run build first');
  });
});

/**
 * What the limit below has to hold for: names as long as CloudFormation may make them. `first-deployment.test.ts` holds the sizes of
 * policies.
 */
const LONGEST = 128;
let long: Synthesized;
beforeAll(() => {
  const names = Object.fromEntries(made().map(([id]) => [id, id.padEnd(LONGEST, 'x')]));
  long = synthesizedWith({}, { region: 'ap-southeast-2', account: '000000000000', names });
});

describe('limits of AWS', () => {
  it("leave room for the documents' names in the environment of every function (4 KB)", () => {
    for (const name of FUNCTION_NAMES) {
      const environment = long.environmentOf(name);
      const bytes = Object.entries(environment).reduce(
        (sum, [key, text]) => sum + key.length + text.length,
        0,
      );
      expect(bytes, name).toBeLessThan(4096);
    }
  });

  it('leave room for each document (64 KB)', () => {
    for (const { name, content } of builtDocuments(all)) {
      expect(JSON.stringify(content).length, name).toBeLessThan(65_536);
    }
  });

  it("leave more than half of a template (1 MB) to the user's resources, in an app without context flags", () => {
    const app = testApp();
    new ControlPlane(new Stack(app, 'Shop'), 'ControlPlane', { bundles: fakeBundles() });
    const { templateFullPath } = app.synth().getStackByName('Shop');
    expect(statSync(templateFullPath).size).toBeLessThanOrEqual(450_000);
  });
});
