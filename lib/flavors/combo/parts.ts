import type { Json } from '../../core/base/json.js';
import type { Flavor, FlavorRegistry } from '../../ports/flavor.js';
import { comboFlavorListOf, comboPartsSchema } from './schema.js';

/** One flavor of a combo, with its own properties. */
export interface ComboPart {
  readonly flavor: Flavor;
  readonly properties: Json;
}

/** The flavors of a combo, in order. The properties must be valid. */
export const comboPartsOf = (properties: Json, known: FlavorRegistry): readonly ComboPart[] =>
  comboPartsSchema.parse(comboFlavorListOf(properties).list).map(({ Plugin, Properties = null }) => {
    const flavor = known.find(Plugin);
    if (flavor === undefined) throw new Error(`no flavor plugin ${JSON.stringify(Plugin)}`);
    return { flavor, properties: Properties };
  });
