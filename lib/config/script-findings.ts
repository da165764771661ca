import {
  firstNonBlankLine,
  namesOtherInterpreter,
  runnableScriptText,
  type UserScript,
} from '../core/spec/boot-text.js';
import type { GroupSpec } from '../core/spec/group-spec.js';
import { type DocumentMistake, quotedValue } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';

/** The scripts and commands in a valid group's flavor, with paths in the group's Properties. */
export const flavorScripts = (
  { id, allocation, flavor }: Pick<GroupSpec, 'id' | 'allocation' | 'flavor'>,
  flavors: FlavorRegistry,
): readonly UserScript[] => {
  const context = { stack: 'stack', group: id, allocation };
  const scripts = flavors.find(flavor.plugin)?.scripts?.(flavor.properties, context) ?? [];
  return scripts.map((script) => ({ ...script, path: ['Flavor', 'Properties', ...script.path] }));
};

/**
 * First lines of documents that only a boot agent can read: cloud-init's formats (`INCLUSION_TYPES_MAP` in its `handlers`), MIME,
 * EC2Launch and Ignition. A boothook is not among them, because it is a script.
 */
const AGENT_DOCUMENTS = [
  /^#(?:cloud-config|part-handler|upstart-job)/i,
  /^#include(?:-once)?\s+https?:/i,
  /^## template: *jinja[^\n]*\n#cloud-config/i,
  /^(?:content-type: *multipart\/|mime-version:|from nobody )/i,
  /^<(?:powershell|script|persist)>/i,
  /^\{\s*"ignition"/,
];

const agentDocumentProblem = (text: string): string | undefined => {
  const start = runnableScriptText(text).trimStart();
  return AGENT_DOCUMENTS.some((header) => header.test(start))
    ? `begins with ${quotedValue(firstNonBlankLine(start))}, but cloud-init does not get it, and bash cannot run it: needs a script that begins with "#!", such as "#!/bin/bash"`
    : undefined;
};

/**
 * Reports an error for a cloud-init document in a property that the flavor runs as a script. Groups that are already stored are not
 * checked, because they must still load.
 */
export const scriptMistakes = (scripts: readonly UserScript[]): readonly DocumentMistake[] =>
  scripts.flatMap(({ path, kind, text }) => {
    const message = kind === 'file' ? agentDocumentProblem(text) : undefined;
    return message === undefined ? [] : [{ path, message }];
  });

/** Returns warnings about a script's encoding or line ends, and about a first line that has no effect. */
export const scriptWarnings = ({ kind, text }: Pick<UserScript, 'kind' | 'text'>): readonly string[] => {
  if (text.trim() === '') return [];
  const unix = runnableScriptText(text);
  const effect =
    kind === 'bash' ? 'it would fail: Holdfast removes that' : 'it would not start: the launch removes that';
  const saved = text.startsWith('\ufeff') ? 'a byte order mark' : "Windows' line ends";
  return [
    text === unix ? undefined : `has ${saved}, with which ${effect}`,
    kind !== 'user data' || unix.startsWith('#!') ? mixedLineEndsWarning(unix) : undefined,
    kind === 'file' ? blankWarning(unix, effect) : undefined,
    kind === 'bash' ? (agentDocumentProblem(unix) ?? interpreterWarning(unix)) : undefined,
  ].filter((warning) => warning !== undefined);
};

const mixedLineEndsWarning = (text: string): string | undefined => {
  const at = text.search(/\r(?:\n|$)/);
  if (at < 0) return undefined;
  const line = text.slice(0, at).split('\n').length;
  return `has Windows' line ends in line ${line} but not in line 1, so they stay, and a shell reads the CR as text: save it with LF, unless the CR is data`;
};

const blankWarning = (text: string, effect: string): string | undefined => {
  if (!/^\s+#!/.test(text)) return undefined;
  return namesOtherInterpreter(text)
    ? `has something blank before "#!", with which ${effect}`
    : 'has something blank before "#!", so bash runs it and ignores that line: remove that';
};

const interpreterWarning = (text: string): string | undefined =>
  namesOtherInterpreter(text)
    ? `begins with ${quotedValue(firstNonBlankLine(text))}, but bash runs it: write it to a file at boot, and call that`
    : undefined;
