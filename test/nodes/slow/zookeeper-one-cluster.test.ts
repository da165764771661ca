import { describeOnNodes } from '../support/describe-on-nodes.js';
import { recoveriesLeaveOneCluster } from '../support/one-cluster.js';
import { ZOOKEEPER } from '../support/software.js';

describeOnNodes(
  'recoveries of ZooKeeper whose missing members return',
  () =>
    recoveriesLeaveOneCluster(ZOOKEEPER, {
      unit: 'holdfast-zookeeper',
      hasData: 'ls /data/zookeeper/version-2/log.*',
    }),
  [...ZOOKEEPER.programs, 'losetup', 'mkfs.ext4'],
);
