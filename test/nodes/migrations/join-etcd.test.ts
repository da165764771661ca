import { joiningOnNodes } from '../support/joining-on-nodes.js';
import { ETCD } from '../support/software.js';

joiningOnNodes(ETCD);
