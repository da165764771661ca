import { spawnSync } from 'node:child_process';
import { RE2JS } from 're2js';
import { describe, expect, it } from 'vitest';
import { DEADLINE_CHECK_SCRIPT } from '../../lib/core/command-deadline.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { defineDocument, ssmDocumentContent } from '../../lib/flavors/node/documents.js';
import type { NodeDocument } from '../../lib/ports/flavor.js';

const documentOf = (script: string): NodeDocument => ({
  name: 'a-look',
  kind: 'look',
  description: 'Looks',
  parameters: { Path: { description: 'Where', pattern: '^/[a-z/]+$' } },
  timeoutSeconds: 30,
  script,
});

const linesOf = (document: NodeDocument): readonly string[] => {
  const [step] = ssmDocumentContent(document).mainSteps;
  return step?.inputs.runCommand ?? [];
};

/** What the agent does: puts the values in, joins the lines and runs them. */
const runAsAgent = (script: string) => {
  const text = linesOf(documentOf(script)).join('\n').replaceAll('{{ Path }}', '/holdfast/x');
  const { status, stdout, stderr } = spawnSync('bash', ['-c', text], { encoding: 'utf8', input: 'given\n' });
  return { status, stdout, stderr };
};

/** Braces everywhere that a script may have them. */
const BRACED = `
name() { printf '%s|' '{{.ID}}' "{{json .}} $Path" {{{x}}} "\${Path%/*}"; echo "\${@:2}"; }
name a b
cat <<'TEXT'
{{range .items}}{{"\\n"}}{{end}}
TEXT
read -r line; echo "$line" >&2
exit 66
`;

describe('the content of a document', () => {
  it('runs the script as it was written, with its values, its input, its outputs and its exit code', () => {
    const plain = spawnSync('bash', ['-c', `Path='/holdfast/x'\n${BRACED}`], {
      encoding: 'utf8',
      input: 'given\n',
    });
    expect(runAsAgent(BRACED)).toEqual({ status: plain.status, stdout: plain.stdout, stderr: plain.stderr });
    expect(plain).toMatchObject({ status: 66, stderr: 'given\n' });
    expect(runAsAgent('echo "$Path"')).toEqual({ status: 0, stdout: '/holdfast/x\n', stderr: '' });
  });

  it('has double braces only at parameters, because Systems Manager substitutes them', () => {
    for (const document of [...nodeDocuments, documentOf(BRACED)]) {
      const text = linesOf(document).join('\n');
      const names = [...text.matchAll(/\{\{(.*?)\}\}/g)].map(([, name = '']) => name.trim());
      expect(names, document.name).toEqual([
        ...Object.keys(document.parameters),
        ...(document.expires ? ['Deadline'] : []),
      ]);
      expect(text.split('{{').length - 1, document.name).toBe(names.length);
    }
  });

  // `agent/framework/docparser`, `agent/plugins/pluginutil/pluginutil.go` of github.com/aws/amazon-ssm-agent.
  it.each(nodeDocuments)(
    '$name is valid for the agent: Go patterns, plain names and a supported timeout',
    ({ parameters, timeoutSeconds }) => {
      for (const [name, { pattern }] of Object.entries(parameters)) {
        expect(name).toMatch(/^[a-zA-Z0-9]+$/);
        expect(() => RE2JS.compile(pattern)).not.toThrow();
      }
      expect(timeoutSeconds).toBeGreaterThanOrEqual(5);
      expect(timeoutSeconds).toBeLessThanOrEqual(172_800);
    },
  );

  it.each(nodeDocuments.filter(({ kind }) => kind === 'act'))(
    '$name runs no program but date after its deadline',
    (document) => {
      expect(document.script.startsWith(DEADLINE_CHECK_SCRIPT)).toBe(true);
      const text = linesOf(document).join('\n').replace('{{ Deadline }}', '1090');
      // `source <(sed ...)` only restores braces. Any other program would be reported as not found.
      const programs = 'date() { echo 1091; }; sed() { command -p sed "$@"; }; PATH=/nowhere';
      const { status, stdout, stderr } = spawnSync('bash', ['-c', `${programs}\n${text}`], {
        encoding: 'utf8',
      });
      expect({ status, stdout, stderr }).toEqual({
        status: 69,
        stdout: '',
        stderr: 'holdfast: the command expired at 1090, and the time on this node is 1091\n',
      });
      expect(ssmDocumentContent(document).parameters.Deadline).toMatchObject({ default: 'none' });
    },
  );

  it.each(['1090', 'none'])('runs a script with the deadline %s at the time 1090', (deadline) => {
    const document = defineDocument({ ...documentOf(''), kind: 'act', script: () => 'echo ran' });
    const text = linesOf(document).join('\n').replace('{{ Deadline }}', deadline);
    expect(spawnSync('bash', ['-c', `date() { echo 1090; }\n${text}`], { encoding: 'utf8' })).toMatchObject({
      stdout: 'ran\n',
      stderr: '',
    });
  });

  it('is ASCII, because CloudFormation turns other characters into question marks', () => {
    for (const document of nodeDocuments)
      expect(JSON.stringify(ssmDocumentContent(document))).toMatch(/^[ -~]*$/);
  });

  it('keeps a script without braces unchanged, in one string', () => {
    expect(linesOf(documentOf('one\ntwo\n'))).toEqual(['#!/bin/bash', "Path='{{ Path }}'", 'one\ntwo']);
  });

  it('is refused for a script that contains the escape sequence for braces', () => {
    expect(() => ssmDocumentContent(documentOf("echo '{{' '{~~'"))).toThrow('cannot have');
  });
});
