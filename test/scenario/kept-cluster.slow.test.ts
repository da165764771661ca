import { COMMANDS } from '../support/cluster-commands.js';
import { keptMembers } from './stories/kept-members.js';

keptMembers({ name: 'cluster', mount: '/data', flavor: { ...COMMANDS, Stop: 'stop' } });
