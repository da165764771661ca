import { isJsonObject, type Json } from '../../../core/base/json.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';

const NO_COMPACTION_NOTE =
  'Note: etcd keeps every version of its keys until it is full, and then refuses writes. Unless its clients compact, set Compaction in its Flavor.Properties, such as {"KeepFor": "1h"}';

/**
 * Returns a plan note for a new etcd group without `Compaction`, which would eventually fill up. It is not a warning, because some
 * etcd clients compact the history themselves.
 */
export const explainCompaction = (
  { record, revision }: CommitEffects,
  { flavors }: Pick<Runtime, 'flavors'>,
): readonly string[] => {
  const neverCompacts = (flavor: Json): boolean => {
    const name = flavors.find(String(field(flavor, 'Plugin')))?.name;
    const properties = field(flavor, 'Properties');
    if (name === 'etcd') return field(properties, 'Compaction') === null;
    const parts = field(properties, 'Flavors') ?? properties;
    return name === 'combo' && Array.isArray(parts) && parts.some(neverCompacts);
  };
  const { plugin: Plugin, properties: Properties } = revision.spec.flavor;
  const isNew = record === undefined || record.watch === 'destroyed';
  return isNew && neverCompacts({ Plugin, Properties }) ? [NO_COMPACTION_NOTE] : [];
};

const field = (value: Json, name: string): Json => (isJsonObject(value) ? (value[name] ?? null) : null);
