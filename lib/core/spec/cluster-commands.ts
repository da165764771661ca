import type { Json } from '../base/json.js';

/** The properties of the flavor `cluster` that are sent to running members. */
export const CLUSTER_COMMAND_KEYS = ['Members', 'Leave', 'Remove', 'Stop', 'Recover'] as const;

/** The properties of the flavor `cluster` that only the control plane reads. */
export const CLUSTER_QUORUM_SETTING_KEYS = ['Quorum', 'Keep'] as const;

/** Returns `CLUSTER_COMMAND_KEYS` if the flavor is `cluster`. A flavor plugin may use the same names for anything. */
export const clusterCommandsOf = (plugin: Json | undefined): readonly string[] =>
  plugin === 'cluster' ? CLUSTER_COMMAND_KEYS : [];
