import { accountClients, addReadCacheToClients } from '../../lib/cli/doctor/account.js';
import { checkNetwork } from '../../lib/cli/doctor/check-network.js';
import { diagnoseAccount, ec2SpecsOf } from '../../lib/cli/doctor/diagnose.js';
import type { DoctorFinding } from '../../lib/cli/doctor/finding.js';
import type { Json } from '../../lib/core/base/json.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { instanceOf } from './documents.js';
import type { Options } from './options.js';
import type { Account } from './read-account.js';

/** What `holdfast doctor` finds for the groups of a run, each at its largest. */
export async function checkAccount(
  options: Options,
  { network, volumeKey }: Account,
): Promise<{ readonly region: string; readonly findings: readonly DoctorFinding[] }> {
  const group = (ID: string, Size: number, Flavor: Json, launch: object = {}) => ({
    ID,
    Properties: { Allocation: { Size }, Instance: instanceOf(options, launch), Flavor },
  });
  const vanilla = { Plugin: 'vanilla' };
  const withAgent = { ...vanilla, Properties: { HealthCheck: { Command: 'true' } } };
  const more = [
    group('balanced', 1, vanilla),
    group('spot', 1, vanilla, { InstanceMarketOptions: { MarketType: 'spot' } }),
    // Stands for etcd, whose addresses are chosen later: it needs Systems Manager, too.
    group('registry', 3, withAgent),
  ];
  const clients = await accountClients({});
  const { region, findings } = await diagnoseAccount(clients, {
    groups: [group('web', 3, vanilla), ...(options.full ? more : [])],
    // The production page's app has a second control plane and three NAT gateways. Its instances run after all others are gone.
    ...(options.full && {
      templates: [{ groups: [], documents: 2 * nodeDocuments.length, elasticIps: 3, grantedKeys: [] }],
    }),
  });
  const own = findings.map((it) =>
    it.check === 'volume-key' && it.status === 'not checked' && volumeKey !== undefined
      ? { ...it, message: "the run adds the key to its control plane's volumeKeys" }
      : it,
  );
  if (options.subnets.length === 0) return { region, findings: own };
  // The run's security group does not exist yet.
  const inSubnets = network.subnets.map((SubnetId) => group('ledger', 1, withAgent, { SubnetId }));
  const routes = await checkNetwork(addReadCacheToClients(clients), ec2SpecsOf(inSubnets), {
    checksSecurityGroups: false,
  });
  return { region, findings: [...own.filter(({ check }) => check !== 'network'), ...routes] };
}
