import * as z from 'zod';
import { GROUP_ID_PATTERN, groupId } from '../../core/base/ids.js';
import { isJsonObject, type JsonObject } from '../../core/base/json.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import { daysOrDurationSchema, daysOrDurationSeconds } from '../values.js';

export const schemaOfImagesFromKey = z.strictObject({
  Group: z
    .string()
    .regex(GROUP_ID_PATTERN, { error: 'must be the ID of a group' })
    .meta({
      description: 'The group to take images from; it must use the same alias or launch template',
      examples: ['web-staging'],
    }),
  Healthy: daysOrDurationSchema.meta({
    description: 'How long that group must have been healthy with an image',
    examples: ['3d'],
  }),
});

export type ImagesFromKeyValue = z.infer<typeof schemaOfImagesFromKey>;

export const parseImagesFromKey = ({ Group, Healthy }: ImagesFromKeyValue): GroupSpec['imagesFrom'] & {} => ({
  group: groupId(Group),
  healthySeconds: daysOrDurationSeconds(Healthy),
});

export const checkImagesFromKey = ({ ImagesFrom }: JsonObject, id: unknown): readonly DocumentMistake[] =>
  isJsonObject(ImagesFrom) && ImagesFrom.Group === id
    ? [
        {
          path: ['ImagesFrom', 'Group'],
          message: 'must be another group: this one cannot prove its own images',
        },
      ]
    : [];
