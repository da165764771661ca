import { asking } from './stories/asking.js';
import { held } from './stories/held.js';
import { interleavings } from './stories/interleavings.js';

asking();
held();
interleavings();
