import { describeOnNodes } from '../support/describe-on-nodes.js';
import { recoveriesLeaveOneCluster } from '../support/one-cluster.js';
import { GALERA } from '../support/software.js';

describeOnNodes(
  'recoveries of Galera whose missing members return',
  () =>
    recoveriesLeaveOneCluster(GALERA, {
      unit: 'mariadb',
      hasData: 'ls /var/lib/mysql/galera.data/t/acks.ibd',
    }),
  [...GALERA.programs, 'losetup', 'mkfs.ext4'],
);
