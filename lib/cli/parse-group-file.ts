import type { GroupDocumentParser } from './command.js';

/** Parses a config document. The schemas are loaded only now, because they take longer to load than most commands run. */
export const parseGroupFile: GroupDocumentParser = async (text, file) => {
  const [{ parseDocument }, { flavorRegistry }] = await Promise.all([
    import('../config/parse-document.js'),
    import('../flavors/index.js'),
  ]);
  const parsed = parseDocument(text, { file, flavors: flavorRegistry() });
  return parsed.ok
    ? {
        groups: parsed.groups.map(({ id, properties, warnings, at }) => ({
          spec: { ID: id, Properties: properties },
          warnings,
          at,
        })),
      }
    : { issues: parsed.issues };
};
