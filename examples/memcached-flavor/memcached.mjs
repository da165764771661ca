import { flavor, talk } from 'holdfast/plugin';

export const handler = flavor({
  validate({ properties: { Megabytes = 64 } }) {
    if (!Number.isInteger(Megabytes)) return 'Megabytes must be a whole number, such as 512';
  },

  prepare({ properties: { Megabytes = 64 } }) {
    return {
      init: `#!/bin/bash
until apt-get update; apt-get install --yes memcached; do sleep 5; done
# The package has started a server that listens only on the loopback address.
sed -i '/^-[lm] /d' /etc/memcached.conf
{ echo '-l 0.0.0.0'; echo '-m ${Megabytes}'; } >>/etc/memcached.conf
systemctl restart memcached`,
      tags: { role: 'cache' },
    };
  },

  async healthy({ instance }) {
    const answer = await talk({ host: instance.address, port: 11211, say: 'version\r\nquit\r\n' });
    return { health: answer.startsWith('VERSION') ? 'healthy' : 'unhealthy', reason: answer };
  },
});
