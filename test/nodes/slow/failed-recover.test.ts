import { afterAll, expect, it } from 'vitest';
import { pets } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { nodeProfile } from '../support/node-profile.js';
import { type RealWorld, STACK, startRealWorld } from '../support/real-world.js';

const ID = 'store';

/** A server that only holds its log open. It has no quorum while /run/lost exists, and the document has no `Stop`. */
const FLAVOR = {
  Quorum: 'majority',
  Init: `#!/bin/bash
printf '[Service]\\nExecStart=bash -c "exec sleep infinity 3>>%s/log"\\nRestart=always\\n[Install]\\nWantedBy=multi-user.target\\n' "$HOLDFAST_DATA_DIR" >/etc/systemd/system/store.service
systemctl enable --now store`,
  Members: `systemctl -q is-active store || exit 1
[ ! -e /run/lost ] || { echo '{"Quorum": false}'; exit; }
printf '{"Quorum": true, "Members": [{"Name": "a", "Address": "%s", "Votes": true, "Healthy": true, "Leader": true}]}' "$HOLDFAST_ADDRESS"`,
  Leave: 'true',
  Remove: 'true',
  Recover: '[ ! -e /run/fails ] && systemctl -q is-active store && rm /run/lost',
};

describeOnNodes('a Recover of the flavor "cluster" that fails', () => {
  let world: RealWorld;
  afterAll(() => world?.stop());

  it('stops the service that uses the data, keeps the ID, and allows a second recovery', async () => {
    world = await startRealWorld({ sweepMs: 20_000 });
    await world.commit(
      pets(ID, ['10.0.1.20'], { plugin: 'cluster', flavor: FLAVOR, run: nodeProfile(ID, 'member') }),
    );
    await world.settle(ID, 300);
    const Instance = world.members(ID)[0]?.id ?? '';
    const service = async () =>
      (await world.exec(Instance, 'systemctl is-active store; systemctl is-enabled store')).stdout;
    const clusterId = () => world.cloud.ssm.value(`/holdfast/${STACK}/${ID}/cluster`);
    const before = clusterId();
    const request = { ID, Instance, Confirm: ID };

    await world.exec(Instance, 'touch /run/lost /run/fails');
    await expect(
      world.insist('Flavor.Recover', request, 120, ({ message }) => message.includes('it failed on')),
    ).rejects.toThrow('its server is stopped');
    expect([await service(), clusterId()]).toEqual(['inactive\ndisabled\n', before]);

    await world.exec(Instance, 'rm /run/fails');
    await world.recover(ID, Instance);
    await world.settle(ID, 120);
    expect([await service(), clusterId()]).toEqual(['active\nenabled\n', expect.stringMatching(/^r\d+-/)]);
  });
});
