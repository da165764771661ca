import { describeOnNodes } from '../support/describe-on-nodes.js';
import { recoveriesLeaveOneCluster } from '../support/one-cluster.js';
import { ETCD } from '../support/software.js';

describeOnNodes(
  'recoveries of etcd whose missing members return',
  () =>
    recoveriesLeaveOneCluster(ETCD, { unit: 'holdfast-etcd', hasData: 'ls /var/lib/etcd/member/snap/db' }),
  [...ETCD.programs, 'losetup', 'mkfs.ext4'],
);
