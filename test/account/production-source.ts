import { readFileSync } from 'node:fs';
import { TRY_TAG } from './names.js';

const PAGE = new URL('../../docs/tasks/production-cluster.md', import.meta.url);

/** The stack's output with a `DatabaseAccess` as JSON. */
export const DATABASE_OUTPUT = 'Database';

/** What a run puts into the production page's app. */
export interface ProductionWish {
  /** The name of the stack and of its control plane. */
  readonly stack: string;
  readonly region: string;
  readonly zones: readonly string[];
  /** The folder of the functions' code. */
  readonly bundles: string;
  /** The ARN of the account's default EBS key, if the customer manages it. */
  readonly volumeKey?: string;
}

/**
 * The app of the production page, with the changes that a run needs: its own name and place, no email, and nothing retained. It also
 * gets two members of PostgreSQL, so that the run needs no second VPC.
 * @throws if the page no longer has a text that must be replaced, so that a run never deploys over a user's stack `Prod`.
 */
export function productionSource(
  { stack, region, zones, bundles, volumeKey }: ProductionWish,
  page = readFileSync(PAGE, 'utf8'),
): string {
  const json = JSON.stringify;
  const keys = volumeKey === undefined ? '' : `Key.fromKeyArn(stack, 'VolumeKey', ${json(volumeKey)})`;
  const plane = json({ name: stack, bundles, removalPolicy: 'destroy' });
  const changes = [
    ["new App(), 'Prod'", `new App(), ${json(stack)}`],
    ["{ name: 'Prod' }", `{ ...${plane}, volumeKeys: [${keys}] }`],
    ['/holdfast/Prod/', `/holdfast/${stack}/`],
    ["region: 'eu-west-1'", `region: ${json(region)}`],
    ["['eu-west-1a', 'eu-west-1b', 'eu-west-1c']", json(zones)],
    ["controlPlane.topic.addSubscription(new EmailSubscription('you@example.com'));", ''],
  ] as const;
  let source = /`app\.mjs`:\n\n```js\n([\s\S]+?)^```$/m.exec(page)?.[1] ?? '';
  for (const [from, to] of changes) {
    if (source.split(from).length !== 2) throw new Error(`the production page's app must have ${from} once`);
    source = source.replace(from, () => to);
  }
  return `import { CfnOutput, RemovalPolicies, Tags } from 'aws-cdk-lib';
import { Key } from 'aws-cdk-lib/aws-kms';
${source}
const postgres = new StatefulGroup(stack, 'postgres', {
  controlPlane, vpc, hostedZone, backupBucket,
  software: Software.postgres({ version: 17, etcd, database: 'shop' }),
  machineImage: new Debian13Image(),
  instanceType: new InstanceType('t3.small'),
  members: { a: '10.0.96.20', b: '10.0.128.20' },
  volumes: { data: { size: Size.gibibytes(8) } },
});
postgres.allowClient(web);
web.userData.addCommands('dnf install -y postgresql17');
new CfnOutput(stack, ${json(DATABASE_OUTPUT)}, {
  value: JSON.stringify({ connectionString: postgres.connectionString, ...postgres.parameterNames }),
});
RemovalPolicies.of(stack).destroy();
for (const group of [etcd, web, postgres]) Tags.of(group).add(${json(TRY_TAG)}, ${json(stack)});
`;
}
