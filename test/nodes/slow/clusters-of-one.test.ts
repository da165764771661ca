import { clusterOfOne } from '../support/cluster-of-one.js';
import { ETCD_EVENTS, SWARM_EVENTS, ZOOKEEPER_EVENTS } from '../support/subjects.js';

clusterOfOne(ETCD_EVENTS, 'three members');
clusterOfOne(SWARM_EVENTS, 'a surge');
clusterOfOne(ZOOKEEPER_EVENTS, 'three members');
