import * as z from 'zod';
import { isJsonObject, type JsonObject } from '../core/base/json.js';
import { INSTANCE_PLUGIN_NAME_PATTERN } from '../core/spec/instance-plugin.js';
import { EC2_INSTANCE_NAMES, ec2PropertiesSchema } from './ec2/ec2-instance.js';
import { groupKeySchemas } from './group-schema.js';
import { leafKeys } from './reference/leaf-keys.js';
import { toEditorSchema } from './reference/schema-words.js';

/** A flavor's names and the schema of its properties. */
export interface FlavorSchema {
  readonly names: readonly [string, ...string[]];
  readonly properties: z.ZodType;
}

const $schema = z
  .string()
  .meta({
    description: 'Location of this schema',
    examples: ['./node_modules/holdfast/schema/holdfast.schema.json'],
  })
  .optional();

/** The group that the schema shows as an example. */
const GROUP_EXAMPLE = {
  Allocation: { Size: 3 },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } },
  },
  Flavor: { Plugin: 'vanilla' },
};

/** The schema of a whole config document, for editors. The parser checks more, and reports positions. */
export const documentSchema = (flavors: readonly FlavorSchema[]) => {
  const group = groupPropertiesSchema(flavors, z.union([ec2Instance(), pluginInstance()]));
  const id = z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/)
    .meta({ description: "The group's ID", examples: ['web'] });
  const plain = z.strictObject({ $schema, ID: id, Properties: group });
  const v1 = z.strictObject({
    $schema,
    kind: z.literal('group').meta({ description: 'The kind of object' }),
    version: z
      .string()
      .meta({ description: 'Format version; ignored', examples: ['v1'] })
      .optional(),
    metadata: z
      .strictObject({
        name: id,
        tags: z
          .record(z.string(), z.string())
          .meta({
            description: 'Tags of the document; not applied to instances',
            examples: [{ team: 'shop' }],
          })
          .optional(),
      })
      .meta({ description: 'Identifies the group', examples: [{ name: 'web' }] }),
    properties: group,
  });
  const listed = z.strictObject({
    $schema,
    Plugin: z.literal('group').meta({ description: 'The kind of object' }),
    Properties: z
      .strictObject({ ID: id, Properties: group })
      .meta({ description: 'The group', examples: [{ ID: 'web', Properties: GROUP_EXAMPLE }] }),
  });
  const byId = z.strictObject({
    $schema,
    groups: z
      .record(id, z.strictObject({ Properties: group }))
      .meta({ description: 'Groups by ID', examples: [{ web: { Properties: GROUP_EXAMPLE } }] }),
  });
  return z.union([byId, plain, v1, z.array(z.union([listed, plain, v1])).min(1)]);
};

const ec2Instance = () =>
  z.strictObject({
    Plugin: z.enum(EC2_INSTANCE_NAMES).meta({
      description:
        'EC2, by any of its names. Any other name selects an instance plugin, such as `instance-docker`',
    }),
    Properties: ec2PropertiesSchema,
  });

const pluginInstance = () =>
  z.strictObject({
    Plugin: z
      .string()
      .regex(INSTANCE_PLUGIN_NAME_PATTERN)
      .meta({ description: 'An instance plugin of the control plane', examples: ['acme/proxmox'] }),
    Properties: z
      .record(z.string(), z.unknown())
      .meta({
        description: "The plugin's launch settings",
        examples: [{ Template: 'debian-12' }],
      })
      .optional(),
  });

/**
 * Returns the schema of a group's `Properties`, including the properties of its flavor and instance plugin. Of the instance
 * plugins, only EC2 is included.
 */
export const groupPropertiesSchema = (
  flavors: readonly FlavorSchema[],
  instance: z.ZodType = ec2Instance(),
) =>
  z
    .strictObject({
      ...groupKeySchemas,
      Instance: instance.meta({
        description: 'How instances are launched',
        examples: [GROUP_EXAMPLE.Instance],
      }),
      Flavor: z
        .union(
          flavors.map(({ names, properties }) =>
            z.strictObject({
              Plugin: z.enum(names).meta({ description: 'The flavor' }),
              Properties: properties.optional(),
            }),
          ),
        )
        .meta({ description: 'The role of the instances', examples: [GROUP_EXAMPLE.Flavor] }),
    })
    .meta({ id: 'GroupProperties', description: "A group's Properties", examples: [GROUP_EXAMPLE] });

/** Converts a zod schema to JSON Schema, and keeps our annotations `absent` and `shape`. */
export const rawJsonSchema = (schema: z.ZodType): JsonObject =>
  JSON.parse(
    JSON.stringify(z.toJSONSchema(schema, { target: 'draft-2020-12', reused: 'inline', io: 'input' })),
  ) as JsonObject;

/** The path of each definition in a group's Properties. */
const PLACES: Readonly<Record<string, string>> = { GroupProperties: '', ComposedFlavor: 'Flavor' };

/** The JSON Schema of a config document, as it is shipped. */
export const documentJsonSchema = (flavors: readonly FlavorSchema[]): JsonObject => {
  const { $defs, ...raw } = rawJsonSchema(documentSchema(flavors));
  const definitions = Object.entries(isJsonObject($defs) ? $defs : {});
  return {
    title: 'Holdfast config document',
    description: 'Groups of instances, in any Holdfast or InfraKit format',
    ...toEditorSchema(raw),
    $defs: Object.fromEntries(
      definitions.map(([name, schema]) => [
        name,
        isJsonObject(schema) ? toEditorSchema(schema, PLACES[name]) : (schema ?? null),
      ]),
    ),
  };
};

/**
 * Returns the annotated JSON Schema of a group's `Properties`. It includes the flavor's and the instance plugin's properties, but
 * not those of the flavors inside a `combo`.
 */
export const groupJsonSchema = (flavors: readonly FlavorSchema[]): JsonObject => {
  const schema = rawJsonSchema(groupPropertiesSchema(flavors));
  const definitions = isJsonObject(schema.$defs) ? schema.$defs : {};
  return isJsonObject(definitions.GroupProperties) ? definitions.GroupProperties : schema;
};

/** The path of every leaf key in a group's Properties, including the plugins'. */
export const groupLeafKeys = (flavors: readonly FlavorSchema[]): readonly string[] =>
  leafKeys(groupJsonSchema(flavors));
