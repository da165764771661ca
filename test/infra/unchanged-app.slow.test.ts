import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { type App, Stack } from 'aws-cdk-lib';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { beforeAll, describe, expect, it } from 'vitest';
import * as holdfast from '../../lib/index.js';
import { dependenciesOf, messagesOf, templateOf, templatesOf } from '../support/cdk-assembly.js';
import { appLikeOurs, fakeBundles } from '../support/synthesized.js';
import { releasedApp, stablePartsOf } from './released/app.js';

describe('an app that was written for 0.7.0', () => {
  let app: App;
  let templates: ReturnType<typeof templatesOf>;
  beforeAll(() => {
    app = releasedApp(holdfast);
    templates = templatesOf(app);
  }, 300_000);
  const awaitedBy = (prefix: string, stack = 'Shop') =>
    dependenciesOf(templates[`${stack}.template.json`] ?? expect.fail(stack), prefix).filter(
      (id) => !/^Plane|^GroupResource/.test(id),
    );

  it("keeps its logical IDs and its groups' properties, and gets no cycle or error", () => {
    // The file is `stablePartsOf(releasedApp(…))` with the constructs of 0.7.0.
    const recorded = gunzipSync(readFileSync(new URL('released/0.7.0/app.json.gz', import.meta.url)));
    expect(stablePartsOf(app).resources).toEqual(JSON.parse(String(recorded)).resources);
    expect(messagesOf(app, 'error')).toEqual([]);
  });

  it("waits for a role's grants and attached policies, but for none that may not exist", () => {
    expect(awaitedBy('plainGroup')).toEqual(['Attached', 'plainRoleDefaultPolicy', 'plainRole']);
  });

  it.each([
    ['lazyGroup', 'lazyRoleDefaultPolicy'],
    ['templateGroup', 'templateRoleDefaultPolicy'],
    ['InnerNestedStack', 'nestedRoleDefaultPolicy'],
    ['leftGroup', 'leftRoleDefaultPolicy'],
  ])('creates %s after %s', (group, policy) => {
    expect(awaitedBy(group)).toContain(policy);
  });

  it('waits for iam:PassRole of a control plane in another stack', () => {
    expect(awaitedBy('remoteGroup', 'Other')).toContainEqual(expect.stringMatching(/^remotePassedBy/));
  });

  it('reports each policy that follows its group', () => {
    const late = messagesOf(app, 'info').flatMap(
      (it) => /without the grants of Shop\/(\w+)/.exec(it)?.[1] ?? [],
    );
    expect(late).toEqual(['followed', 'raw', 'right', 'looped']);
  });

  it('warns of the findings in its documents, and of none twice', () => {
    expect(messagesOf(app, 'info').filter((it) => !it.includes('lateGrants'))).toEqual([]);
    expect(messagesOf(app, 'warning').filter((it) => /ack: holdfast:(?!metadataHopLimit)/.test(it))).toEqual([
      expect.stringContaining('Amazon Linux has no apt-get'),
      expect.stringContaining('which cloud-init does not run'),
      expect.stringContaining('Fn.base64'),
      expect.stringContaining('Spot: 1 instance type in 2 subnets'),
      expect.stringContaining('scales in only one instance at a time'),
    ]);
  });
});

it("waits for a role's grants in an app that also has roles in other regions and accounts", () => {
  const app = appLikeOurs();
  const env = { account: '111111111111', region: 'eu-west-1' };
  const stack = new Stack(app, 'Shop', { env });
  const { managerRole } = new holdfast.SwarmCluster(stack, 'swarm', {
    controlPlane: { bundles: fakeBundles() },
    metadataHopLimit: 1,
  });
  new Queue(stack, 'Jobs').grantSendMessages(managerRole);
  new holdfast.NodeRole(new Stack(app, 'Region', { env: { ...env, region: 'us-east-1' } }), 'Nodes');
  new holdfast.NodeRole(new Stack(app, 'Account', { env: { ...env, account: '222222222222' } }), 'Nodes');
  expect(dependenciesOf(templateOf(stack), 'swarmManagersGroup')).toContain('swarmManagersRoleDefaultPolicy');
}, 300_000);
