/**
 * Every parameter that a flavor writes, relative to its cluster's path. A destroy deletes these, and the tests allow a flavor no others:
 * the next cluster of that name would inherit them. A folder is not deleted whole, because a control plane `Shop/Blue` can exist beside
 * the cluster `Blue` of `Shop`.
 *
 * PostgreSQL's passwords and CA are outside the path, and outlast a destroy together with the volumes and clients that use them.
 * A parameter that a user's script writes, such as `ids/mongodb-key` in `examples/mongodb.yaml`, also outlasts a destroy.
 */
const CLUSTER_PARAMETER_NAMES = [
  // The SSM parameter that names the instance which creates the cluster. The first instance to write it wins.
  /^first$/,
  // The cluster's ID, once it is founded.
  /^cluster$/,
  // The join tokens, and ZooKeeper's superuser password.
  /^(?:manager|worker)-token$/,
  // The address of a node that can report on the whole cluster.
  /^managers\/i-[0-9a-z]+$/,
  // The CA of an encrypted cluster, and the certificate that its clients share.
  /^ids\/(?:ca|client)\.(?:key|crt)$/,
  // The stage of switching encryption on or off that the most recently booted member was configured with.
  /^ids\/encryption$/,
  // A ZooKeeper server's ID. With the flavor `cluster`, an address as a number, which says what data belongs to that member.
  /^ids\/[0-9]+$/,
  // A ZooKeeper server that was drained before it had joined.
  /^ids\/i-[0-9a-z]+$/,
  // The data position of a Galera member that waits for the others.
  /^ids\/[0-9]{1,3}(?:\.[0-9]{1,3}){3}$/,
  // The Galera member whose disk hangs.
  /^ids\/stalled$/,
];

/**
 * Whether a flavor writes the SSM parameter of this name.
 * @param name relative to the cluster's path, such as `ids/ca.key`.
 */
export const isClusterParameter = (name: string): boolean =>
  CLUSTER_PARAMETER_NAMES.some((pattern) => pattern.test(name));
