import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
/**
 * What a node is in its cluster. A `manager` can let others in: it writes the cluster's id, its tokens and its own
 * address, and reads everything. A `worker` reads the token for workers and where the managers are, and writes nothing.
 * A `member` of an ensemble (etcd, ZooKeeper, MySQL) settles who is first and which id each has; `manager-token` is what
 * an ensemble's members, and nobody else, may change it with.
 */
export type ClusterRole = 'manager' | 'worker' | 'member';
/** A cluster of a control plane, by the name that its flavor's properties give it. */
export interface NodeCluster {
  readonly controlPlane: {
    readonly stackTag: string;
  };
  readonly name: string;
  readonly role: ClusterRole;
}
/** The parameters of its cluster that a node may read, write and remove, as its role says. */
export declare const clusterStatements: ({ controlPlane, name, role }: NodeCluster) => PolicyStatement[];
