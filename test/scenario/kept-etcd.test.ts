import { keptMembers } from './stories/kept-members.js';

keptMembers({ name: 'etcd', mount: '/var/lib/etcd' });
