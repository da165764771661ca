import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { cidrContainsAddress } from '../addresses.js';
import type { VagrantProperties } from './properties.js';

/** @throws when a program that the provider runs is missing. */
export function requirePrograms({ PATH = '' }: NodeJS.ProcessEnv): void {
  for (const [program, product] of Object.entries({ vagrant: 'Vagrant', ssh: "OpenSSH's client" }))
    if (!PATH.split(delimiter).some((folder) => existsSync(join(folder, program))))
      throw new Error(
        `"${program}" is not on the PATH of "holdfast up"; install ${product}, and start "holdfast up" again`,
      );
}

const foldersIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { withFileTypes: true }).flatMap((it) => (it.isFile() ? [] : [it.name]))
    : [];

/**
 * The providers for which a box is installed. `vagrant box list` can take longer than a commit waits, so this reads Vagrant's folder:
 * `boxes/<name>/<version>/<provider>`, with an architecture before the provider since Vagrant 2.4 (lavabit/robox, issue 288).
 */
export function providersWithBoxInstalled(
  { Box, BoxVersion, Provider }: VagrantProperties,
  env: NodeJS.ProcessEnv,
): readonly string[] {
  const home = env.VAGRANT_HOME ?? join(env.HOME ?? homedir(), '.vagrant.d');
  const box = join(home, 'boxes', Box.replaceAll('/', '-VAGRANTSLASH-'));
  const boxesIn = (folder: string) =>
    foldersIn(folder).filter((it) => existsSync(join(folder, it, 'metadata.json')));
  const found = foldersIn(box)
    .filter((version) => BoxVersion === undefined || version === BoxVersion)
    .map((version) => join(box, version))
    .flatMap((version) => [version, ...foldersIn(version).map((it) => join(version, it))])
    .flatMap(boxesIn);
  return [...new Set(found)].filter((it) => Provider === undefined || it === Provider);
}

/**
 * Returns the advice for a box that is not installed. It names a URL because Vagrant's public registry closes (hashicorp/vagrant,
 * issue 13836).
 */
export function missingBoxMessage({ Box, BoxVersion, Provider }: VagrantProperties): string {
  const options = `${BoxVersion ? ` --box-version ${BoxVersion}` : ''}${Provider ? ` --provider ${Provider}` : ''}`;
  // Only a catalog has versions: Vagrant refuses --box-version for a box file.
  const source = BoxVersion ? 'catalog (metadata.json)' : '.box file';
  return `the box "${Box}" is not installed; run "vagrant box add --name ${Box}${options} URL" with the URL or path of its ${source}`;
}

const VIRTUALBOX_RANGE = '192.168.56.0/21';
const VIRTUALBOX_RANGES_FILE = '/etc/vbox/networks.conf';

/**
 * Reports an address that VirtualBox refuses. It allows one range unless a file names others (Vagrant's
 * `plugins/providers/virtualbox/action/network.rb`).
 */
export const virtualBoxMistakes = (addresses: readonly string[]): readonly string[] =>
  addresses
    .filter(
      (address) => !existsSync(VIRTUALBOX_RANGES_FILE) && !cidrContainsAddress(VIRTUALBOX_RANGE, address),
    )
    .slice(0, 1)
    .map(
      (it) =>
        `VirtualBox allows only ${VIRTUALBOX_RANGE}, not ${it}; choose addresses there, or allow them in ${VIRTUALBOX_RANGES_FILE}`,
    );

/** Whether an interface of the host leads to a hypervisor's private network, which may have been created for an earlier member. */
export const isHypervisorInterface = (name: string): boolean =>
  /^(?:virbr|vboxnet|vmnet|vnic|bridge1\d\d)/.test(name);
