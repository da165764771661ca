import { keptMembers } from './stories/kept-members.js';

keptMembers({ name: 'zookeeper', mount: '/data', flavor: { DataDir: '/data/zookeeper' } });
