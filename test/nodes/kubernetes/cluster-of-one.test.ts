import { clusterOfOne } from '../support/cluster-of-one.js';
import { KUBERNETES_EVENTS } from './kubernetes-subjects.js';

clusterOfOne(KUBERNETES_EVENTS, 'a surge');
