import { isJsonObject, type Json } from '../base/json.js';
import type { Allocation } from './group-spec.js';

/** The user's properties with another Allocation, everything else as written. */
export const replaceAllocation = (properties: Json, allocation: Allocation): Json => ({
  ...(isJsonObject(properties) ? properties : {}),
  Allocation:
    allocation.kind === 'size' ? { Size: allocation.size } : { LogicalIDs: [...allocation.logicalIds] },
});
