import type { Revision } from '../../core/spec/group-spec.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import type { Runtime } from '../runtime.js';

/** Whether a group's members belong to a cluster, with or without a vote. */
export const formsCluster = (runtime: Runtime, revision: Revision): boolean => {
  const { plugin, properties } = revision.spec.flavor;
  return (
    revision.quorum !== undefined ||
    runtime.flavors.find(plugin)?.cluster?.(properties, buildFlavorContext(runtime, revision)) !== undefined
  );
};
