import { isMap, isScalar, parseDocument } from 'yaml';
import { firstNonBlankLine, runnableScriptText } from '../core/spec/boot-text.js';
import { quotedValue } from '../core/text/schema-issues.js';

/**
 * The headers of user data that a boot agent runs: cloud-init (`INCLUSION_TYPES_MAP` in its `handlers`, and MIME),
 * EC2Launch on Windows, Ignition and Bottlerocket.
 */
const UNDERSTOOD = [
  /^\s*#(?:cloud-config|cloud-boothook|include|part-handler|upstart-job)/i,
  /^\s*## template: *jinja/i,
  /^[\s\S]{0,4096}mime-version:/i,
  /^\s*<(?:powershell|script|persist)>/i,
  /^version: *1\.\d\s/,
  /^\s*\{\s*"ignition"/,
  /^[ \t]*\[settings/m,
];

/** Matches a call of one of InfraKit's template functions. Other `{{…}}` text is not matched, because it may be Docker's `--format`. */
const ACTION =
  /\{\{-?\s*(?:var|include|source|fetch|metadata|env|ref|global|cat|SPEC|INDEX|[A-Z]+(?:_[A-Z]+)+)\b/;

/**
 * Warnings about user data that may not run, each with a suggested fix. Only EC2 needs a header: an instance plugin
 * decides itself how to run a script without one.
 */
export const userDataWarnings = (text: string, isOnEc2: boolean): readonly string[] => {
  if (text.trim() === '') return [];
  const mended = runnableScriptText(text);
  const start = isOnEc2 || mended.startsWith('#!') ? startWarning(mended) : undefined;
  return [start, templateWarning(mended)].filter((warning) => warning !== undefined);
};

const startWarning = (text: string): string | undefined => {
  if (text.startsWith('#!')) {
    return /^#!\s*\//.test(text)
      ? undefined
      : `begins with ${quotedValue(firstNonBlankLine(text))}, which names no path: write "#!/bin/sh"`;
  }
  if (/^\s+#!/.test(text)) return 'has something blank before "#!", so nothing runs it: remove that';
  if (!UNDERSTOOD.some((start) => start.test(text))) {
    return `begins with ${quotedValue(firstNonBlankLine(text))}, which cloud-init does not run: write "#!/bin/sh" as its first line`;
  }
  if (!/^\s*#cloud-config(?![\w-])/i.test(text)) return undefined;
  return /\n#!\//.test(text)
    ? 'begins with "#cloud-config", and the script that follows is no part of that: cloud-init does not run it'
    : cloudConfigWarning(text);
};

/** cloud-init reads YAML 1.1 with PyYAML, which accepts a repeated key. It drops a part that is invalid, or is no mapping. */
const cloudConfigWarning = (text: string): string | undefined => {
  const { errors, contents } = parseDocument(text, { version: '1.1', uniqueKeys: false });
  const line = errors[0]?.linePos?.[0].line;
  if (errors.length > 0)
    return `has invalid YAML${line === undefined ? '' : ` in its line ${line}`}, so cloud-init runs none of it: correct that`;
  const isEmpty = contents === null || (isScalar(contents) && contents.value === null);
  return isEmpty || isMap(contents)
    ? undefined
    : 'begins with "#cloud-config", but has no keys, so cloud-init runs none of it: list commands under "runcmd:"';
};

const templateWarning = (text: string): string | undefined => {
  const action = ACTION.exec(text)?.[0];
  return action === undefined
    ? undefined
    : `holds ${quotedValue(action)}: templates are not evaluated, render it first`;
};
