import { ADDRESSES, type ClusterInUse, ID } from './cluster-in-use.js';

/** No repair ends within a test, so only the nodes' own scripts can bring a server back. */
export const NO_REPAIR = { Repair: { Grace: '24h', UnhealthyTimeout: '24h' } };

const STATE = `timeout 8 mariadb -NBe "show status where variable_name in ('wsrep_cluster_size', 'wsrep_local_state_comment')" | cut -f 2 | sort | xargs`;

/** Freezes a member that needs a full copy, as soon as that copy has overwritten the start of its redo log. */
export const halfCopy = (data: string): string => `
  signal() {
    if [ -d /run/systemd/system ]; then systemctl kill -s "$1" mariadb; else kill -s "$1" -- "-$(cat /run/holdfast-mariadb.pid)"; fi
  }
  server=$(cat /run/mysqld/mysqld.pid); kill -STOP "$server"; rm ${data}/grastate.dat; kill -KILL "$server"
  until pgrep -x rsync >/dev/null || pgrep -x stunnel >/dev/null; do sleep 0.05; done
  signal STOP
  dd if=/dev/urandom of=${data}/ib_logfile0 bs=1M count=1 conv=notrunc,fsync status=none`;

/** Steps on the three members of a Galera cluster. */
export const galeraSteps = (current: () => ClusterInUse) => {
  const at = (address: string, script: string) => current().on(current().idAt(address), script, 300_000);
  return {
    at,
    /** The hosts fail, and successors get the volumes. */
    replace: async (...addresses: readonly string[]) => {
      const { world, idAt } = current();
      const ids = addresses.map(idAt);
      await Promise.all(ids.map(world.kill));
      ids.forEach(world.terminate);
      await world.until('successors', () => addresses.every((it) => !['', ...ids].includes(idAt(it))), 100);
    },
    /** Waits until the members are in sync and healthy, with every acknowledged write. With `Join`, the cluster has six. */
    expectReturn: async (what: string, { isJoined = false } = {}) => {
      const { world, seen, expectNothingLost } = current();
      const from = Date.now();
      const states = () => Promise.all(ADDRESSES.map((it) => at(it, STATE).catch(String)));
      const synced = `${isJoined ? 6 : 3} Synced`;
      await world.until(what, async () => (await states()).every((it) => it === synced), 150);
      seen.push(`${what}: ${Math.round((Date.now() - from) / 1000)} s`);
      await expectNothingLost(isJoined ? 'clear' : 'encrypted');
      await world.settle(ID, 100);
    },
  };
};
