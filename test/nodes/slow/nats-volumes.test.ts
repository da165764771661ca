import { it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { NATS } from '../support/example-software.js';
import { losesNoWrite } from '../support/loses-no-write.js';
import { withSecurityUpdates } from '../support/unattended-upgrade.js';

describeOnNodes('NATS with volumes', () => {
  const server = { packages: ['nats-server'], units: ['nats-server'] };
  const cluster = losesNoWrite(
    { ...NATS, layers: () => [...NATS.layers(), withSecurityUpdates(server.packages)] },
    true,
  );
  it('keeps its server running while unattended-upgrades installs security updates', cluster.upgrade(server));
});
