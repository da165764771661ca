import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GuestImage, ImageLayer } from '../../../lib/local/real/guest-image.js';
import { softwareImage } from '../../../lib/local/real/software-image.js';
import { testFolder } from '../../support/test-folder.js';
import type { RealWorld } from './real-world.js';
import { RELEASE, type TestImage } from './test-image.js';

/** Brings the limits that a real cluster meets after months, or with much data, within the reach of a test. */
export interface Aged {
  /** Lets every renewal from now on issue a certificate of 90 days, also on later instances, and starts the renewals. */
  renewCertificates(): Promise<void>;
  /** Waits until all certificates from before `renewCertificates` have expired. */
  untilCertificatesExpire(): Promise<void>;
  /** Runs `act` while etcd, ZooKeeper and MariaDB need `SLOW_START_SECONDS` to start on the instances that run now. */
  withSlowStarts<T>(act: () => Promise<T>): Promise<T>;
  /** Fills an instance's volume with the file `filler` until the server may write only `freePercent` of its size. */
  fillVolume(id: string, mount: string, freePercent?: number): Promise<void>;
}

const CERTIFICATE_SECONDS = 300;
/** Longer than a wait of one minute. */
export const SLOW_START_SECONDS = 70;

/** Holds the marks `renewed` and `slow` on an instance. */
const MARKS = '/srv/aged';

/** Debian 12's OpenSSL cannot set a certificate's dates, so it runs with an earlier clock. */
const OPENSSL = `#!/bin/bash
if [[ ! -e ${MARKS}/renewed && " $* " = *' -days 90 '* ]]; then
  exec faketime -f -${90 * 86_400 - CERTIFICATE_SECONDS} /usr/bin/openssl "$@"
fi
exec /usr/bin/openssl "$@"`;

/** `read` waits without a child, which would outlive a killed server and hold its locks. */
const slowServer = (program: string, isServer: string) => `#!/bin/bash
if [[ -e ${MARKS}/slow && ${isServer} ]]; then read -rt ${SLOW_START_SECONDS} <> <(:); fi
exec ${program} "$@"`;

const installed = (path: string, script: string) => `install /dev/stdin ${path} <<'END'\n${script}\nEND`;

/** MariaDB's unit names its server by the whole path, and scripts find the process by its name. */
const LAYERS: readonly ImageLayer[] = [
  { name: 'faketime', packages: ['faketime'] },
  {
    name: 'aged',
    script: `set -e
${installed('/usr/local/bin/openssl', OPENSSL)}
[ ! -e /usr/bin/etcd ] || ${installed('/usr/local/bin/etcd', slowServer('/usr/bin/etcd', '$* = *--name*'))}
[ ! -e /usr/bin/java ] || ${installed('/usr/local/bin/java', slowServer('/usr/bin/java', '$* = *QuorumPeerMain*'))}
[ -e /usr/sbin/mariadbd ] || exit 0
mkdir /usr/aged && mv /usr/sbin/mariadbd /usr/aged
${installed('/usr/sbin/mariadbd', slowServer('/usr/aged/mariadbd', '! $* =~ --(help|version|print-defaults|bootstrap|wsrep.recover)'))}`,
  },
];

/** The image with the programs of an aged node. Plain nodes have no layers, so the software image stands in for them. */
export const agedImage = (image: TestImage): GuestImage => {
  const { release, layers } = image === 'plain' ? softwareImage(RELEASE) : image;
  return { release, layers: [...layers, ...LAYERS] };
};

/** The `files` that each aged instance gets, and the controls of a world with such instances. */
export function agedNodes(): {
  readonly files: Readonly<Record<string, string>>;
  controls(world: Pick<RealWorld, 'cloud' | 'nodes' | 'until'>): Aged;
} {
  const marks = testFolder();
  chmodSync(marks, 0o755);
  let expiresAt: number | undefined;
  return {
    files: { [MARKS]: marks },
    controls: ({ cloud, nodes, until }) => {
      const run = async (id: string, script: string) => {
        const { exitCode, stderr } = await nodes.exec(id, script, 120_000);
        if (exitCode !== 0) throw new Error(`${id} failed to run "${script}": ${stderr}`);
      };
      const runOnAll = (script: string) =>
        Promise.all(
          cloud.ec2
            .instances()
            .filter(({ id, state }) => state === 'running' && nodes.instance(id).isOn)
            .map(({ id }) => run(id, script)),
        );
      return {
        renewCertificates: async () => {
          writeFileSync(join(marks, 'renewed'), '');
          // PostgreSQL renews each minute by itself.
          await runOnAll(`touch ${MARKS}/renewed
            ! systemctl -q is-active holdfast-certificates || systemctl restart holdfast-certificates`);
          expiresAt ??= Date.now() + (CERTIFICATE_SECONDS + 2) * 1000;
        },
        untilCertificatesExpire: async () => {
          const end = expiresAt;
          if (end === undefined) throw new Error('call renewCertificates first');
          await until('the first certificates expire', () => Date.now() > end, CERTIFICATE_SECONDS);
        },
        withSlowStarts: async (act) => {
          await runOnAll(`touch ${MARKS}/slow`);
          try {
            return await act();
          } finally {
            await runOnAll(`rm -f ${MARKS}/slow`);
          }
        },
        fillVolume: (id, mount, freePercent = 20) =>
          run(
            id,
            `mountpoint -q ${mount} || { echo '${mount} is no volume' >&2; exit 1; }
            rm -f ${mount}/filler
            read -r size free < <(df -k --output=size,avail ${mount} | tail -n 1)
            fallocate -l $((free - size * ${freePercent} / 100))KiB ${mount}/filler`,
          ),
      };
    },
  };
}
