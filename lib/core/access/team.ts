/** A team may commit only certain groups, through its own API alias or folder of the config bucket. */
export interface Team {
  readonly name: string;
  /** Ids of groups, and patterns of ids. */
  readonly groups: readonly string[];
  /** Names of clusters that its groups may form or join, and patterns of names. */
  readonly clusters: readonly string[];
  /** Names of the instance profiles that its instances may run with. */
  readonly profiles: readonly string[];
  /** IDs of the snapshots that its documents may name, and patterns of IDs. Absent: none. */
  readonly snapshots?: readonly string[];
  /** Names of the instance plugins that its groups may use beside EC2. Absent: none. */
  readonly instancePlugins?: readonly string[];
  /** The team's folder below `groups/` and `proposed/` in the config bucket. */
  readonly folder?: string;
}
