import { readFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync, constants, deflateSync, inflateSync } from 'node:zlib';
import type { Plugin } from 'esbuild';
import { compactScript } from '../../lib/flavors/script/compact-script.js';
import { documentScript } from '../../lib/flavors/script/document-script.js';
import { shellFile } from '../../lib/flavors/shell-file.js';
import { omitDescriptions } from './omit-descriptions.js';

const CALL = /(shellFile|documentScript|compactScript)\(\s*import\.meta\.url((?:,\s*'[^']+\.sh')+),?\s*\)/g;

const INFLATE = "import { inflateSync as __inflate } from 'node:zlib';";

/** Returns an expression for a script, which needs `INFLATE` and takes less than half of the script's bytes. */
const deflated = (script: string): string =>
  `__inflate(Buffer.from('${deflateSync(script).toString('base64')}', 'base64')).toString()`;

const inline = (
  filter: RegExp,
  scriptOfDocument: (module: string, file: string) => string,
  shorten = (code: string, _file: string) => code,
  bootScriptText: (script: string) => string = JSON.stringify,
): Plugin => ({
  name: 'inline-shell',
  setup: (build) => {
    build.onLoad({ filter }, async ({ path }) => {
      const module = pathToFileURL(path).href;
      const contents = (await readFile(path, 'utf8')).replace(CALL, (_, name: string, list: string) => {
        const files = list.split("'").filter((word) => word.endsWith('.sh'));
        const [file = ''] = files;
        if (name === 'shellFile') return JSON.stringify(shellFile(module, file));
        if (name === 'compactScript') return `(() => ${bootScriptText(compactScript(module, ...files)())})`;
        return `(() => ${JSON.stringify(scriptOfDocument(module, file))})`;
      });
      // It would look for a file that no bundle has.
      const name = /(shellFile|documentScript|compactScript)\(\s*import\.meta\.url/.exec(contents)?.[1];
      const text = `${name} takes import.meta.url and the script's path as they are, in each call`;
      return name
        ? { errors: [{ text, location: { file: path } }] }
        : { loader: 'ts', contents: shorten(contents, path) };
    });
  },
});

/** Replaces `shellFile(import.meta.url, './x.sh')`, and such calls of `documentScript` and `compactScript`, by their results. */
export const inlineShell = inline(
  /lib[\\/](?:flavors|local[\\/]real|providers)[\\/].*\.ts$/,
  (module, file) => documentScript(module, file)(),
);

/**
 * For Lambda functions, which send documents by name: their bundles leave out the documents' scripts and the schemas' descriptions. Boot
 * scripts are compressed, because a cold start reads the whole bundle, and a call needs at most a few of them.
 */
export const inlineBootScripts = inline(
  /lib[\\/](?:config|flavors)[\\/].*\.ts$/,
  () => '',
  (code, file) => `${omitDescriptions(code, file)}\n${INFLATE}`,
  deflated,
);

/** Matches a result of `deflated` after bundling, which numbers the imports. */
const DEFLATED = /__inflate\d*\(Buffer\.from\("([\w+/=]+)", "base64"\)\)\.toString\(\)/g;

/**
 * Compresses all boot scripts of a bundle together, which takes a third of their bytes because they share most of their functions. The
 * first use of a script unpacks them all.
 */
export function packBootScripts(code: string): string {
  const scripts: Buffer[] = [];
  let end = 0;
  const rewritten = code.replace(DEFLATED, (_, base64: string) => {
    const script = inflateSync(Buffer.from(base64, 'base64'));
    scripts.push(script);
    end += script.length;
    return `__bootScript(${end - script.length}, ${end})`;
  });
  if (scripts.length === 0) return code;
  // The highest quality would take seconds for each function, and save only a few kilobytes.
  const packed = brotliCompressSync(Buffer.concat(scripts), {
    params: { [constants.BROTLI_PARAM_QUALITY]: 9 },
  });
  return `${rewritten}
import { brotliDecompressSync as __unpack } from "node:zlib";
var __bootScripts;
function __bootScript(start, end) {
  __bootScripts ??= __unpack(Buffer.from("${packed.toString('base64')}", "base64"));
  return __bootScripts.toString("utf8", start, end);
}`;
}
