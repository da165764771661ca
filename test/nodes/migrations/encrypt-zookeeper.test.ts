import { encryptingOnNodes } from '../support/encrypting-on-nodes.js';
import { ZOOKEEPER } from '../support/software.js';

encryptingOnNodes(ZOOKEEPER, false);
encryptingOnNodes(ZOOKEEPER, true);
