import type { Mutant } from './index.js';

/** Mutants of `Join`. */
export const JOIN_MUTANTS: readonly Mutant[] = [
  {
    name: 'found a cluster instead of joining one',
    file: 'lib/flavors/etcd/index.ts',
    find: "Join: joinAddressesOf(properties).join(' ')",
    replace: "Join: ''",
    rule: 'quorum',
    story: 'group-joins-a-cluster-and-retires-its-members',
  },
  {
    name: 'destroy a group that has joined without its members leaving',
    file: 'lib/flavors/node/join.ts',
    find: "task('itself', properties, context, privateIp ?? logicalId)",
    replace: 'undefined',
    rule: 'quorum',
    story: 'joined-group-is-destroyed',
  },
];
