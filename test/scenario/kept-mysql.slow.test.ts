import { keptMembers } from './stories/kept-members.js';

keptMembers({ name: 'mysql', mount: '/var/lib/mysql', flavor: { Cluster: 'members' } });
