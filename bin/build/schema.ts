import { writeFile } from 'node:fs/promises';
import { schemaFileText } from '../../lib/config/reference/schema-text.js';
import { flavorSchemas } from '../../lib/flavors/index.js';

await writeFile(new URL('../../schema/holdfast.schema.json', import.meta.url), schemaFileText(flavorSchemas));
