import { keptOnNodes } from './support/kept-on-nodes.js';
import { ETCD } from './support/software.js';

keptOnNodes(ETCD);
