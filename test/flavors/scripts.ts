import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { parseDocument } from '../../lib/config/parse-document.js';
import { groupId } from '../../lib/core/base/ids.js';
import { flavorRegistry, nodeDocuments } from '../../lib/flavors/index.js';
import { documentScriptText } from '../../lib/flavors/node/documents.js';
import { loadScriptsWithDependencies } from '../../lib/flavors/script/build-script.js';

export interface Script {
  readonly title: string;
  readonly text: string;
}

const EXAMPLES = new URL('../../examples/', import.meta.url);

/** Every document as a node runs it, values and all. */
const documentScripts = (): readonly Script[] =>
  nodeDocuments.map((document) => ({
    title: document.name,
    text: documentScriptText(document),
  }));

/** The boot script of the first instance of every group in the examples that is for bash. */
const bootScripts = (): readonly Script[] =>
  readdirSync(EXAMPLES)
    .filter((file) => /\.(?:json|yaml)$/.test(file))
    .flatMap((file) => {
      const parsed = parseDocument(readFileSync(new URL(file, EXAMPLES), 'utf8'), {
        file,
        flavors: flavorRegistry(),
      });
      if (!parsed.ok) throw new Error(`${file} is no valid example`);
      return parsed.groups.map(({ id, spec: { flavor, allocation } }) => {
        const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
        const context = { stack: 'us/prod', group: groupId(id), allocation };
        const prepared = flavorRegistry().find(flavor.plugin)?.prepare(flavor.properties, context, slot);
        return { title: `${file}: ${id} (${flavor.plugin})`, text: prepared?.init ?? '' };
      });
    })
    .filter(({ text }) => text.startsWith('#!/bin/bash\n'));

export const allScripts = (): readonly Script[] => [
  ...documentScripts(),
  ...bootScripts(),
  { title: "the SSM agent's installer", text: flavorRegistry().withSsmAgent('') },
];

const ROOT = new URL('../../', import.meta.url);
const read = (url: URL): string => readFileSync(url, 'utf8');

/** The `.sh` files that `allScripts` does not show to a shell, each after the files that it needs. */
export const otherScripts = (): readonly Script[] => {
  const paths = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*.sh'], {
    cwd: ROOT,
    encoding: 'utf8',
  })
    .trim()
    .split('\n');
  const built = [
    ...nodeDocuments.map(({ name }) => `lib/flavors/${name.replace('-', '/')}.sh`),
    // The script of `postgres` is a here-document of the script of `cluster`.
    ...paths.filter((path) => /^lib\/flavors\/(?!postgres\/)[^/]+\/boot\.sh$/.test(path)),
  ];
  const seen = new Set(
    loadScriptsWithDependencies(
      built.map((path) => new URL(path, ROOT)),
      read,
    ).map(({ url }) => url.href),
  );
  return paths.flatMap((title) => {
    const url = new URL(title, ROOT);
    if (seen.has(url.href)) return [];
    const texts = title.startsWith('lib/flavors/')
      ? loadScriptsWithDependencies(url, read).map(({ text }) => text)
      : [read(url)];
    return [{ title, text: texts.join('') }];
  });
};
