import { keptOnNodes } from './support/kept-on-nodes.js';
import { ZOOKEEPER } from './support/software.js';

keptOnNodes(ZOOKEEPER);
