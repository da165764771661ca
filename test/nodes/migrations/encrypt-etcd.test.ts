import { encryptingOnNodes } from '../support/encrypting-on-nodes.js';
import { ETCD } from '../support/software.js';

encryptingOnNodes(ETCD, false);
encryptingOnNodes(ETCD, true);
