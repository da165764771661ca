import * as z from 'zod';
import type { InputIssue } from '../core/base/issue.js';
import type { Json } from '../core/base/json.js';
import { pathText } from '../core/text/issue-path.js';
import { schemaMistakes } from '../core/text/schema-issues.js';

/** Validates a flavor's properties against its schema. Absent properties count as an empty object. */
export const flavorPropertyValidator = (schema: z.ZodType): ((properties: Json) => readonly InputIssue[]) => {
  let jsonSchema: Json | undefined;
  const shape = (): Json => {
    jsonSchema ??= JSON.parse(JSON.stringify(z.toJSONSchema(schema))) as Json;
    return jsonSchema;
  };
  return (properties) => {
    const value = properties ?? {};
    const result = schema.safeParse(value);
    if (result.success) return [];
    return schemaMistakes(result.error.issues, value, shape).map(({ path, message }) => ({
      path: pathText(path),
      message,
    }));
  };
};
