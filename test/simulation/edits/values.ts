import { isIpv4 } from '../../../lib/core/base/ip-range.js';
import type { Json } from '../../../lib/core/base/json.js';

/** Values for the keys whose schema has no example, and values that no small change of an example reaches. */
export const VALUES: Readonly<Record<string, readonly Json[]>> = {
  'Allocation.Size': [0, 1],
  'Instance.Plugin': ['instance-docker'],
  'Instance.Properties.RunInstancesInput.ImageId': ['ami-0def'],
  'Instance.Properties.RunInstancesInput.InstanceType': ['m5.large'],
  'Instance.Properties.Volumes.<name>.Mount': ['/srv/other'],
  'Updating.MaxUnavailable': [3],
  'flavor:etcd.DataDir': ['/var/lib/etcd/new'],
  'flavor:cluster.DataDir': ['/data/new'],
  'flavor:zookeeper.DataDir': ['/data/new'],
};

export const otherAddress = (id: string): string =>
  isIpv4(id) ? id.replace(/\d+$/, (last) => String(Number(last) + 7)) : `${id}x`;

/** The values that a slip of the hand makes of this one. */
export const nearbyValues = (value: Json | undefined): readonly Json[] => {
  if (typeof value === 'number') return [Math.ceil(value / 2), value + 1];
  if (typeof value === 'string') return [/^\d+[smhd]$/.test(value) ? `1${value}` : otherAddress(value)];
  if (!Array.isArray(value) || value.length === 0) return [];
  const [first, ...rest] = value;
  return [rest, value.toReversed(), ...nearbyValues(first).map((other) => [other, ...rest])];
};
