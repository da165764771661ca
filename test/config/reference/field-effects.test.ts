import { describe, expect, it } from 'vitest';
import { groupLeafKeys } from '../../../lib/config/document-schema.js';
import { effectOfFieldChange } from '../../../lib/config/reference/field-effects.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { configHashOf } from '../../../lib/core/spec/config-hash.js';
import { flavorSchemas } from '../../../lib/flavors/index.js';

/** A document in which only this field is set. Its flavor is one that leaves such a field out of the hash, if any does. */
const only = (field: string, value: string): Json =>
  field.split('.').reduceRight<Json>(
    (inner, key): JsonObject => ({
      [key]:
        key === 'Flavor'
          ? { Plugin: /\.(?:Etcd|Restore)\./.test(field) ? 'postgres' : 'cluster', ...Object(inner) }
          : inner,
    }),
    value,
  );

describe('effectOfFieldChange', () => {
  it.each(groupLeafKeys(flavorSchemas))('agrees with the config hash when %s changes', (field) => {
    // Any two strings would do for other keys, but only a valid step of `Encryption` is hashed.
    const changes = configHashOf(only(field, 'none')) !== configHashOf(only(field, 'allowed'));
    const alone = field === 'Instance.Properties.NetworkInterfaceIds' ? 'replaces that instance' : 'never';
    expect(effectOfFieldChange(field)).toBe(changes ? 'replaces instances' : alone);
  });

  it('is undefined for an object whose fields differ in their effects', () => {
    expect(['Instance', 'Instance.Properties'].map(effectOfFieldChange)).toEqual([undefined, undefined]);
    expect(['Updating', 'Flavor.Properties'].map(effectOfFieldChange)).toEqual([
      'never',
      'replaces instances',
    ]);
  });
});
