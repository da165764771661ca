import type { Json, JsonObject } from '../../core/base/json.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import type { Flavor, FlavorRegistry } from '../../ports/flavor.js';

/**
 * The checks of one config key that its schema cannot express. Each check runs for every group, even if the key is not set, and
 * must tolerate invalid properties.
 */
export interface KeyRules {
  /** Rules within the key, and between it and other keys. */
  readonly mistakes?: (properties: JsonObject, group: KeyRuleContext) => readonly DocumentMistake[];
  /** Rules for new commits only. A stored spec may break them, and must still load. */
  readonly newMistakes?: (properties: JsonObject) => readonly DocumentMistake[];
  /** Rules between the key and a valid flavor. They run again when a plugin has prepared its boot scripts. */
  readonly flavorMistakes?: (
    properties: JsonObject,
    flavor: ValidatedFlavorConfig,
  ) => readonly DocumentMistake[];
}

export interface KeyRuleContext {
  /** The group's size or logical IDs; `undefined` if `Allocation` is missing or malformed. */
  readonly allocation: Allocation | undefined;
  /** The flavor is valid, and its members form a quorum. */
  readonly hasQuorum: boolean;
  /** The flavor supports `Encryption`. True also for an invalid flavor, which is reported separately. */
  readonly encrypts: boolean;
}

/** A flavor, with properties and an allocation that have passed its validation. */
export interface ValidatedFlavorConfig {
  readonly flavor: Flavor;
  readonly properties: Json;
  readonly allocation: Allocation;
  readonly flavors: FlavorRegistry;
  /** Returns why a boot script is too long, or `undefined` if it fits; see `bootScriptSizeChecker`. */
  readonly sizeIssue: (script: string) => string | undefined;
}
