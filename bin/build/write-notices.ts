import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Metafile } from 'esbuild';

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const LEGAL_FILE = /^(licen[sc]e|notice|copying)/i;

/**
 * Writes the licences of the packages that esbuild has bundled into these outputs. The bundles have no legal comments, and the licences
 * require their notices in every copy. Packages with the same text share an entry.
 * @throws when the text of a package's licence is unknown.
 */
export function writeNotices(into: string, outputs: readonly Metafile['outputs'][string][]): void {
  const folders = outputs.flatMap(({ inputs }) =>
    Object.keys(inputs).flatMap((it) => PACKAGE_FOLDER.exec(it)?.[0] ?? []),
  );
  const byText = new Map<string, readonly string[]>();
  for (const folder of new Set(folders.sort())) {
    const { title, text } = noticeOf(join(ROOT, folder));
    byText.set(text, [...(byText.get(text) ?? []), title]);
  }
  const entries = [...byText].map(([text, titles]) => `${titles.join('\n')}\n\n${text}\n`);
  if (entries.length > 0) writeFileSync(join(into, NOTICES_FILE), entries.join(`\n${'='.repeat(80)}\n\n`));
}

function noticeOf(folder: string): { readonly title: string; readonly text: string } {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder)
    .filter((it) => LEGAL_FILE.test(it))
    .sort()
    .map((it) => join(folder, it));
  // Some packages only name their licence. Our own file has Apache's text, and MIT-0 requires no notice.
  if (files.length === 0 && license === 'Apache-2.0') files.push(join(ROOT, 'LICENSE'));
  if (files.length === 0 && license !== 'MIT-0')
    throw new Error(`the bundled package "${name}" has no licence file`);
  return {
    title: `${name} ${version} (${license})`,
    text: files.map((file) => readFileSync(file, 'utf8').trim()).join('\n\n'),
  };
}
