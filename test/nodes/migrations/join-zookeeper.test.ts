import { joiningOnNodes } from '../support/joining-on-nodes.js';
import { ZOOKEEPER } from '../support/software.js';

joiningOnNodes(ZOOKEEPER);
