import { keptOnNodes } from './support/kept-on-nodes.js';
import { GALERA } from './support/software.js';

keptOnNodes(GALERA);
