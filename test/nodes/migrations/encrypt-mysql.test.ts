import { encryptingOnNodes } from '../support/encrypting-on-nodes.js';
import { GALERA } from '../support/software.js';

encryptingOnNodes(GALERA, false);
encryptingOnNodes(GALERA, true);
