import { commandInterleavings } from './stories/interleavings-command.js';
import { endInterleavings } from './stories/interleavings-end.js';
import { launchInterleavings } from './stories/interleavings-launch.js';
import { sharedInterleavings } from './stories/interleavings-shared.js';

launchInterleavings();
endInterleavings();
commandInterleavings();
sharedInterleavings();
