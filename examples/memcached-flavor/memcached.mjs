import { flavor, talk } from 'holdfast/plugin';

export const handler = flavor({
  validate({ properties: { Megabytes = 64 } }) {
    if (!Number.isInteger(Megabytes)) return 'Megabytes must be a whole number, such as 512';
  },

  prepare({ properties: { Megabytes = 64 } }) {
    return {
      init: `#!/bin/bash
apt-get update && apt-get install --yes memcached
memcached -u memcache -d -l 0.0.0.0 -m ${Megabytes}`,
      tags: { role: 'cache' },
    };
  },

  async healthy({ instance }) {
    const answer = await talk({ host: instance.address, port: 11211, say: 'version\r\nquit\r\n' });
    return { health: answer.startsWith('VERSION') ? 'healthy' : 'unhealthy', reason: answer };
  },
});
