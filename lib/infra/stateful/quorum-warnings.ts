import type { MemberWithSubnet } from './place-members.js';
import type { StatefulGroupProps } from './stateful-group-props.js';

/** Warnings about a cluster that a rollout or the loss of one zone would stop, by their IDs. */
export function quorumWarnings(
  { software, properties }: StatefulGroupProps,
  members: readonly MemberWithSubnet[],
): Readonly<Record<string, string>> {
  const { quorum } = software.facts;
  if (quorum === undefined) return {};
  const { length } = members;
  const least = quorum === 'leader' ? 2 : 3;
  if (length < least)
    return properties?.Updating?.AllowQuorumLoss
      ? {}
      : {
          'holdfast:quorum': `a cluster of ${length} is down while a member is replaced, so a rollout waits until its deployment fails: declare ${least} members, or set Updating.AllowQuorumLoss in properties`,
        };
  const zones = members.map((it) => it.subnet.availabilityZone);
  const most = Math.max(...zones.map((zone) => zones.filter((it) => it === zone).length));
  if (quorum === 'leader' ? most < length : 2 * most < length) return {};
  const remedy =
    new Set(zones).size < least
      ? `use ${least} zones; a new VPC has only two, unless you name its availabilityZones`
      : 'spread an odd number of members evenly over the zones';
  return {
    'holdfast:zones': `one zone has ${most} of the ${length} members, so its failure stops the cluster: ${remedy}`,
  };
}
