import { expect, it } from 'vitest';
import { checkFlavorHealth } from '../../../lib/app/health/ask-flavor.js';
import { ec2InstanceProvider } from '../../../lib/aws/ec2/ec2-instance-provider.js';
import { ssmClusterParameters } from '../../../lib/aws/ssm-cluster-parameters.js';
import { ssmNodeShell } from '../../../lib/aws/ssm-node-shell.js';
import { revisionFromStoredSpec } from '../../../lib/config/revision-of.js';
import { groupId, instanceId, specHash } from '../../../lib/core/base/ids.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { goodProperties } from '../../config/group-text.js';
import { aCloud } from '../../local/a-cloud.js';
import { NO_PLUGINS } from '../../support/no-plugins.js';
import { tenant } from '../../support/scenario/scenario-flavor.js';

/** The last has ended and takes no command any more: the others are asked all the same. */
const [QUICK, SLOW, ENDED] = [instanceId('i-1'), instanceId('i-2'), instanceId('i-3')];

it('it waits at most ten seconds for node commands', async () => {
  const cloud = await aCloud();
  const { ssm, ec2 } = cloud.clients('us');
  cloud.ssm.useNodes({
    managed: () =>
      [QUICK, SLOW, ENDED].map((id) => ({ instanceId: id, pingStatus: 'Online', ended: id === ENDED })),
    runOnNode: async (id) => {
      await cloud.clock.sleep(id === SLOW ? 60_000 : 4_000);
      return { exitCode: 0, stdout: '', stderr: '' };
    },
  });
  const revision = revisionFromStoredSpec(
    { id: groupId('web'), properties: goodProperties(), pins: { images: {}, subnets: [] } },
    { number: 1, specHash: specHash('spec-1') },
    flavorRegistry(),
  );
  const runtime = {
    stack: 'us',
    plugins: NO_PLUGINS,
    clusters: ssmClusterParameters(ssm),
    clock: cloud.clock,
    shell: ssmNodeShell(ssm),
    instances: ec2InstanceProvider({ client: ec2, stack: 'us' }),
  };
  const at = cloud.clock.now();
  const asked = cloud.clock.run(async () => {
    const { reports } = await checkFlavorHealth(runtime, tenant, revision, [
      { id: QUICK },
      { id: SLOW },
      { id: ENDED },
    ]);
    return { reports, tookMs: cloud.clock.now() - at };
  }, 'a pass');
  await cloud.clock.advance(30_000);
  const { reports, tookMs } = await asked;
  expect([reports.get(QUICK)?.health, reports.get(SLOW)?.health]).toEqual(['healthy', 'unknown']);
  expect(tookMs).toBe(10_000);
});
