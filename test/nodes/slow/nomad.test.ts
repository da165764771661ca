import { it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { NOMAD } from '../support/example-software.js';
import { losesNoWrite } from '../support/loses-no-write.js';
import { withSecurityUpdates } from '../support/unattended-upgrade.js';

/** A stand-in for HashiCorp's package, whose repository the tests cannot reach. Its update restarts the server. */
const NOMAD_PACKAGE = {
  name: 'nomad-package',
  script: String.raw`mkdir -p /var/local/nomad/nomad/DEBIAN && cd /var/local/nomad
printf 'Package: nomad\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: stand-in\n' | tee nomad/DEBIAN/control >Packages
printf '#!/bin/sh\n[ -z "$2" ] || systemctl restart nomad\n' >nomad/DEBIAN/postinst
chmod -R 00755 nomad
dpkg-deb --build nomad
dpkg -i nomad.deb
printf 'Filename: ./nomad.deb\nSize: %s\nSHA256: %s\n' $(stat -c %s nomad.deb) $(sha256sum <nomad.deb | cut -c -64) >>Packages
echo 'deb [trusted=yes] file:/var/local/nomad ./' >/etc/apt/sources.list.d/nomad.list`,
};

describeOnNodes('Nomad', () => {
  const server = { packages: ['nomad'], units: ['nomad'] };
  const cluster = losesNoWrite(
    { ...NOMAD, layers: () => [...NOMAD.layers(), NOMAD_PACKAGE, withSecurityUpdates(server.packages)] },
    false,
  );
  it('keeps its server running while unattended-upgrades installs security updates', cluster.upgrade(server));
  it('starts no empty member after losing two of three, and recovers from the survivor', cluster.recover);
}, ['micromamba']);
