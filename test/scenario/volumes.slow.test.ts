import { reportPolicyUsage } from '../support/policy-usage.js';
import { blankVolumes } from './stories/blank-volumes.js';
import { flaggedVolumes } from './stories/flagged-volumes.js';
import { newVolumes } from './stories/new-volumes.js';
import { volumeCopies } from './stories/volume-copies.js';
import { volumeReleases } from './stories/volume-releases.js';
import { volumeTrouble } from './stories/volume-trouble.js';
import { volumes } from './stories/volumes.js';

reportPolicyUsage('volumes');
volumes();
volumeTrouble();
volumeReleases();
newVolumes();
volumeCopies();
blankVolumes();
flaggedVolumes();
