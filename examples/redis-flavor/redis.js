import { flavor, talk } from 'holdfast/plugin';

const portOf = ({ Port = 6379 }) => Port;

/** What Redis says of itself, as an object. */
const ask = async (host, properties, section) => {
  const said = await talk({ host, port: portOf(properties), say: `INFO ${section}\r\nQUIT\r\n` });
  return Object.fromEntries([...said.matchAll(/^(\w+):(.*)\r$/gm)].map(([, key, value]) => [key, value]));
};

const isClosed = (error) => error.code === 'ECONNREFUSED';

/** Redis: the first of the group's addresses is the primary, the others are its replicas. */
export const handler = flavor({
  validate: ({ properties: { Port = 6379, Maxmemory = '256mb' }, allocation }) => [
    allocation.logicalIds ? '' : 'Allocation must be LogicalIDs: the first address is the primary',
    Number.isInteger(Port) ? '' : 'Port must be a number such as 6379',
    /^\d+(?:kb|mb|gb)$/.test(Maxmemory) ? '' : 'Maxmemory must be a size such as "2gb"',
  ],

  prepare({ properties, allocation, logicalId }) {
    const [primary] = allocation.logicalIds;
    const isPrimary = logicalId === primary;
    return {
      tags: { role: isPrimary ? 'primary' : 'replica' },
      init: `#!/bin/bash
set -eu
command -v redis-server >/dev/null || until apt-get update; apt-get install --yes redis-server; do sleep 5; done
cat >/etc/redis/redis.conf <<END
bind 0.0.0.0
protected-mode no
port ${portOf(properties)}
dir /var/lib/redis
maxmemory ${properties.Maxmemory ?? '256mb'}
${isPrimary ? '' : `replicaof ${primary} ${portOf(properties)}`}
END
chown redis:redis /var/lib/redis
if [ -d /run/systemd/system ]; then systemctl restart redis-server
else redis-server /etc/redis/redis.conf --daemonize yes; fi
`,
    };
  },

  async healthy({ instance, properties }) {
    try {
      const info = await ask(instance.address, properties, 'replication');
      if (info.role === 'master') return { health: 'healthy', reason: 'it is the primary' };
      if (info.master_link_status === 'up') return { health: 'healthy', reason: 'its link is up' };
      if (info.master_sync_in_progress === '1') return { health: 'unknown', reason: 'it copies the data' };
      // While the primary is away, no replica is to blame. This throws then, which is "unknown".
      await ask(info.master_host, properties, 'server');
      return { health: 'unhealthy', reason: 'its link is down, and its primary answers' };
    } catch (error) {
      if (isClosed(error) && error.address === instance.address)
        return { health: 'unhealthy', reason: 'Redis does not listen' };
      throw error;
    }
  },

  // What is in memory goes to its disk. One that does not listen has nothing to save.
  async drain({ instance, properties }) {
    try {
      await talk({
        host: instance.address,
        port: portOf(properties),
        say: 'SAVE\r\nQUIT\r\n',
        mostMs: 8_000,
      });
    } catch (error) {
      if (!isClosed(error)) throw error;
    }
  },
});
