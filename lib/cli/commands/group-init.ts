import { INIT_TEMPLATE_NAMES, isInitTemplateName } from '../../config/init-templates.js';
import { nearestSpelling } from '../../core/text/nearest.js';
import type { Command } from '../command.js';
import { createTextFile } from '../documents.js';
import { usageError } from '../failure.js';
import { schemaPathFor } from '../schema-from.js';

export const groupInitCommand: Command = {
  name: 'init',
  summary: 'write a starter document that explains each key',
  words: [
    { name: 'KIND', help: INIT_TEMPLATE_NAMES.join(', '), choices: INIT_TEMPLATE_NAMES },
    { name: 'FILE', help: 'the file to create; standard output if - or omitted', optional: true },
  ],
  examples: ['holdfast group init web web.yaml', 'holdfast group init swarm | holdfast group commit -'],
  run: async (context, given) => {
    const kind = given.word(0);
    if (!isInitTemplateName(kind)) {
      const meant = nearestSpelling(kind, INIT_TEMPLATE_NAMES);
      const hint =
        meant === undefined
          ? `there is one for ${INIT_TEMPLATE_NAMES.join(', ')}`
          : `did you mean "${meant}"?`;
      throw usageError(`no starter document for "${kind}"; ${hint}`);
    }
    const file = given.words[1] === '-' ? undefined : given.words[1];
    if (file !== undefined && !/\.ya?ml$/i.test(file)) {
      throw usageError(`"${file}" would hold YAML; give a name that ends with .yaml or .yml`);
    }
    // The import is lazy, because the schemas are slow to load.
    const [{ renderStarterDocument }, { flavorSchemas }] = await Promise.all([
      import('../../config/starting-document.js'),
      import('../../flavors/index.js'),
    ]);
    const document = renderStarterDocument(kind, flavorSchemas, schemaPathFor(context, file));
    if (file === undefined) return { text: document.trimEnd(), json: { kind, document } };
    await createTextFile(context, file, document);
    return { text: `Wrote ${file}; next: holdfast group commit ${file}`, json: { kind, file } };
  },
};
