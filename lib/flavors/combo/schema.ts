import * as z from 'zod';
import { isJsonObject, type Json } from '../../core/base/json.js';
import type { DocumentPath } from '../../core/text/issue-path.js';

/** The shape of a combo's properties. Each part validates its own. */
export const comboPartsSchema = z
  .array(z.strictObject({ Plugin: z.string(), Properties: z.json().optional() }))
  .min(1, 'must name a flavor');

/** The list of flavors, also in the older form of InfraKit's combo: `{"Flavors": […]}`. */
export const comboFlavorListOf = (properties: Json): { readonly list: Json; readonly path: DocumentPath } =>
  isJsonObject(properties) && Object.keys(properties).join() === 'Flavors'
    ? { list: properties.Flavors ?? null, path: ['Flavors'] }
    : { list: properties, path: [] };

/** A combo's properties for editors: a list of these flavors. */
export const comboSchema = (
  flavors: readonly { readonly names: readonly [string, ...string[]]; readonly properties: z.ZodType }[],
) =>
  z
    .array(
      z
        .union(
          flavors.map(({ names, properties }) =>
            z.strictObject({
              Plugin: z.enum(names).meta({ description: 'The flavor' }),
              Properties: properties.optional(),
            }),
          ),
        )
        .meta({ id: 'ComposedFlavor', description: 'One flavor of a combo' }),
    )
    .min(1)
    .meta({
      description:
        'Runs several flavors on the same instances: boot scripts are joined in order, and the last value of a tag wins',
      examples: [
        [
          { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', 'sysctl -w vm.max_map_count=262144'] } },
          { Plugin: 'zookeeper', Properties: { Cluster: 'shop' } },
        ],
      ],
    });
