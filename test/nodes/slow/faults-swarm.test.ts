import { clusterFaults } from '../support/cluster-faults.js';
import { SWARM_EVENTS } from '../support/subjects.js';

clusterFaults(SWARM_EVENTS, {
  unit: 'docker',
  folder: '/var/lib/docker',
  exitReason: /read-only file system/,
  erase: (key) => `docker config rm ${key}`,
  // The engine opens its task database after it has received its certificate. A file in place of that folder ends the join there.
  abandonJoin: async ({ on, outside, idAt }, address) => {
    const token = await on(idAt(address), 'docker swarm join-token -q manager');
    await outside(`systemctl start docker && mkdir -p /var/lib/docker/swarm && touch /var/lib/docker/swarm/worker &&
      ! docker swarm join --token ${token} ${address}:2377`);
  },
});
