import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { numberToIpv4, parseCidr } from '../../../lib/local/ec2/addresses.js';
import { LOCAL_REGION } from '../../../lib/local/place.js';
import { hostNameOf } from '../../../lib/local/real/metadata-service.js';
import { testFolder } from '../../support/test-folder.js';

/**
 * All instances share one kernel, so `sync` would flush the volumes of every other instance, and hide their missing syncs. This one
 * flushes only the instance's own. Its root disk loses nothing, and needs no flush.
 */
const SYNC = `#!/bin/bash
case $1 in
  '') set -- $(awk '$3 ~ /^7:/ { print $5 }' /proc/self/mountinfo) ;;
  -f) shift ;;
  *) exec /bin/sync "$@" ;;
esac
for path; do
  device=$(stat -Lc %d "$path") || exit
  (((device >> 8 & 0xfff) != 7)) || /bin/sync -f "$path" || exit
done
`;

const addressesIn = (cidr: string): readonly string[] => {
  const { first, size } = parseCidr(cidr);
  return Array.from({ length: size }, (_, offset) => numberToIpv4(first + offset));
};

/** The files that every instance gets, by their paths there. A VPC's resolver has a name for each private address. */
export const instanceFiles = (subnets: readonly string[]): Readonly<Record<string, string>> => {
  const folder = testFolder();
  const names = subnets
    .flatMap(addressesIn)
    .map(
      (address) =>
        `${address} ${hostNameOf(address)}.${LOCAL_REGION}.compute.internal ${hostNameOf(address)}\n`,
    );
  writeFileSync(join(folder, 'hosts'), ['127.0.0.1 localhost\n', ...names].join(''));
  writeFileSync(join(folder, 'sync'), SYNC, { mode: 0o755 });
  return { '/etc/hosts': join(folder, 'hosts'), '/usr/local/bin/sync': join(folder, 'sync') };
};
