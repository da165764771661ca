import { joiningOnNodes } from '../support/joining-on-nodes.js';
import { GALERA } from '../support/software.js';

joiningOnNodes(GALERA);
