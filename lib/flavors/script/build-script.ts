import { type ShellUnit, splitShellUnits } from './shell-units.js';

export interface ScriptFile {
  readonly url: URL;
  readonly text: string;
}

const NEEDS = '# needs: ';
const NOTHING = 'nothing';
const INCLUDE = /^# include: (\S+)\n/gm;
/** Nearly every document needs this file. It stays whole, because the template stores identical text only once. */
const COMMON_FILE = '/node/node.sh';
const LISTS_FUNCTIONS = /\b(?:declare|typeset) -[a-z]?F|\bcompgen -A/;

/** The files that a script names in its first line, relative to itself: `# needs: ../node/node.sh remove.sh`, or `# needs: nothing`. */
export function scriptDependenciesOf({ url, text }: ScriptFile): readonly URL[] {
  const [line = ''] = text.split('\n', 1);
  if (!line.startsWith(NEEDS))
    throw new Error(`${url.pathname} must begin with "${NEEDS}${NOTHING}" or "${NEEDS}a.sh b.sh"`);
  const names = line.slice(NEEDS.length);
  return names === NOTHING ? [] : names.split(' ').map((name) => new URL(name, url));
}

type Read = (url: URL) => string;

/**
 * Reads scripts and all files that they need. Each file appears once, after its own dependencies. Two files may need each other's
 * functions.
 */
export function loadScriptsWithDependencies(
  scripts: URL | readonly URL[],
  read: Read,
): readonly ScriptFile[] {
  const seen = new Set<string>();
  const visit = (url: URL): readonly ScriptFile[] => {
    if (seen.has(url.href)) return [];
    seen.add(url.href);
    const file = { url, text: read(url) };
    return [...scriptDependenciesOf(file).flatMap(visit), file];
  };
  return [scripts].flat().flatMap(visit);
}

/**
 * Joins shell files into one script, without comments and without the functions that it never calls. Code that lists the names of
 * functions counts as calling all of them, whereas `declare -f`, which only copies them, does not. Functions also lose their
 * indentation to keep the CloudFormation template small, unless they have a shellcheck directive.
 */
export function buildScript(files: readonly ScriptFile[]): string {
  const units = files.flatMap(unitsOf);
  const called = calledUnits(units, ({ url }) => url.pathname.endsWith(COMMON_FILE));
  return (called.some(({ text }) => LISTS_FUNCTIONS.test(text)) ? units : called)
    .map(({ defines, text, compact }) => `${defines && !text.includes('# shellcheck ') ? compact : text}\n`)
    .join('');
}

/**
 * Joins scripts and the files that they depend on, as `buildScript` does, but without any indentation, because the size of user
 * data is limited. A line `# include: x.sh` in a here-document is replaced by that script, built in the same way.
 */
export function buildCompactScript(scripts: readonly URL[], read: Read): string {
  return calledUnits(loadScriptsWithDependencies(scripts, read).flatMap(unitsOf))
    .filter(({ compact }) => compact !== '')
    .map(({ compact, url }) =>
      `${compact}\n`.replace(INCLUDE, (_, name: string) => buildCompactScript([new URL(name, url)], read)),
    )
    .join('');
}

type FileUnit = ShellUnit & Pick<ScriptFile, 'url'>;

/** The commands of the top level, the units that `isKept` names, and the functions that they may call. */
function calledUnits(units: readonly FileUnit[], isKept = (_: FileUnit) => false): readonly FileUnit[] {
  const kept = new Set(units.filter((unit) => unit.defines === undefined || isKept(unit)));
  // The loop also visits the units that it adds.
  for (const { text } of kept) {
    const mayCall = callsOf(text);
    for (const unit of units) if (unit.defines !== undefined && mayCall(unit.defines)) kept.add(unit);
  }
  return units.filter((unit) => kept.has(unit));
}

function unitsOf({ url, text }: ScriptFile): readonly FileUnit[] {
  try {
    return splitShellUnits(text).map((unit) => ({ ...unit, url }));
  } catch (cause) {
    throw new Error(`${url.pathname}: ${cause instanceof Error ? cause.message : cause}`, { cause });
  }
}

/**
 * Returns a predicate for whether a text may call a function. A missing function would break a node, so the rule errs towards
 * keeping. A text may call every function whose name is a word anywhere in it, quoted or not, or can be formed from `prefix_$x` or
 * `${x}_suffix`.
 */
function callsOf(text: string): (name: string) => boolean {
  const words = [...text.matchAll(/\w+/g)].flatMap(({ 0: word, index }) =>
    // In `\nname` the first letter belongs to the escape.
    text.charAt(index - 1) === '\\' ? [word, word.slice(1)] : [word],
  );
  const names = new Set(words);
  const parts = words.filter((word) => word !== '_');
  const prefixes = parts.filter((word) => word.endsWith('_'));
  const suffixes = parts.filter((word) => word.startsWith('_'));
  return (name) =>
    names.has(name) || prefixes.some((it) => name.startsWith(it)) || suffixes.some((it) => name.endsWith(it));
}
