import { expect, it } from 'vitest';
import { ADDRESSES, ID } from '../support/cluster-in-use.js';
import { cutPower } from '../support/failed-host.js';
import { galeraSteps, halfCopy } from '../support/galera-crashes.js';
import { joiningOnNodes } from '../support/joining-on-nodes.js';
import { GALERA } from '../support/software.js';

const [, , THIRD] = ADDRESSES;
const signal = (name: string) => `kill -${name} "$(cat /run/mysqld/mysqld.pid)"`;
const START_BY_HAND = 'setsid mariadbd --user=mysql $(galera_recovery) </dev/null >>/var/log/old.log 2>&1 &';

/** Without `Join`, a member stops a server that has found no cluster for a minute. Galera's own recovery needs that server. */
const KEEPS_WAITING = `until [ "$(systemctl show -P SubState mariadb)" = start ]; do sleep 1; done
  since=$SECONDS; while ((SECONDS < since + 90)); do [ -e /run/holdfast-mysql.allowed ] || exit; sleep 1; done`;

joiningOnNodes(GALERA, (current, oldMachines) => {
  const { at, expectReturn } = galeraSteps(current);

  it('copies again to a new member whose host has failed during its copy', async () => {
    const { world, idAt } = current();
    await at(THIRD, halfCopy('/var/lib/mysql'));
    await cutPower(world, ID, [idAt(THIRD)]);
    await expectReturn('half a copy', { isJoined: true });
    expect(await at(THIRD, 'cat /var/log/holdfast.log')).toContain('deletes half a copy');
  });

  it('returns after all servers have crashed, although the old ones are started late', async () => {
    const { on, idAt } = current();
    const all = [...oldMachines(), ...ADDRESSES.map(idAt)];
    for (const name of ['STOP', 'KILL']) await Promise.all(all.map((id) => on(id, signal(name))));
    await Promise.all(ADDRESSES.map((it) => at(it, KEEPS_WAITING)));
    await Promise.all(oldMachines().map((id) => on(id, START_BY_HAND)));
    await expectReturn('six crashes', { isJoined: true });
  });
});
