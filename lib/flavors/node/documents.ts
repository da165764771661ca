import { CLUSTER_ID_PATTERN } from '../../core/cluster/identity.js';
import { DEADLINE_CHECK_SCRIPT, NO_COMMAND_DEADLINE } from '../../core/command-deadline.js';
import { runnableScriptText } from '../../core/spec/boot-text.js';
import type { NodeDocument } from '../../ports/flavor.js';

/**
 * Matches base64, in which any text survives the shell and Systems Manager. It has no length limit, because Go's patterns allow a
 * count of at most a thousand.
 */
export const BASE64_PARAMETER_PATTERN = '^[A-Za-z0-9+/]*={0,2}$';

export const encodeBase64Text = (text: string): string => Buffer.from(text).toString('base64');

/** Encodes a user's bash command as the value of a parameter with `BASE64_PARAMETER_PATTERN`. */
export const encodeCommandParameter = (command: string): string =>
  encodeBase64Text(runnableScriptText(command, 'bash'));

/** The parameter of the documents that stop a member which a recovery has left out. */
export const RECOVERED_CLUSTER_PARAMETER = {
  description: 'ID of the recovered cluster',
  pattern: CLUSTER_ID_PATTERN.source,
};

export interface DocumentDefinition extends Omit<NodeDocument, 'script' | 'expires'> {
  /** Returns the script; build it with `documentScript`. */
  readonly script: () => string;
}

/**
 * Defines an SSM document. A document of the kind `act`, which changes a node, gets a parameter for a deadline after which its
 * command does not start. The script is built on first use, because sending a command needs only the document's name and
 * parameters.
 */
export const defineDocument = ({ script, ...rest }: DocumentDefinition): NodeDocument => ({
  ...rest,
  ...(rest.kind === 'act' ? { expires: true } : {}),
  get script() {
    return rest.kind === 'act' ? DEADLINE_CHECK_SCRIPT + script() : script();
  },
});

export const defineDocuments = (all: readonly DocumentDefinition[]): readonly NodeDocument[] =>
  all.map(defineDocument);

/** The document parameter for a command's deadline. It has a default, so that a command can be sent by hand. */
const DEADLINE = {
  type: 'String',
  description: 'Latest start, in Unix seconds',
  allowedPattern: `^(?:${NO_COMMAND_DEADLINE}|[0-9]{1,12})$`,
  default: NO_COMMAND_DEADLINE,
};

const ssmParameters = ({ parameters, expires }: Pick<NodeDocument, 'parameters' | 'expires'>) => ({
  ...Object.fromEntries(
    Object.entries(parameters).map(([name, parameter]) => [
      name,
      { type: 'String', description: parameter.description, allowedPattern: parameter.pattern },
    ]),
  ),
  ...(expires && { Deadline: DEADLINE }),
});

const headOf = (document: Pick<NodeDocument, 'parameters' | 'expires'>): readonly string[] => [
  '#!/bin/bash',
  ...Object.keys(ssmParameters(document)).map((name) => `${name}='{{ ${name} }}'`),
];

/** The script that a node runs, after one assignment for each parameter, which SSM fills in. */
export const documentScriptText = (
  document: Pick<NodeDocument, 'parameters' | 'expires' | 'script'>,
): string => [...headOf(document), document.script.trimEnd()].join('\n');

/**
 * The content of an SSM document (schema 2.2) that runs one of our scripts. Values are put between single quotes, and
 * SSM refuses what their patterns do not allow, so that none can end its quotes.
 */
export const ssmDocumentContent = (document: NodeDocument) => ({
  schemaVersion: '2.2',
  description: document.description,
  parameters: ssmParameters(document),
  mainSteps: [
    {
      action: 'aws:runShellScript',
      name: 'run',
      inputs: {
        timeoutSeconds: String(document.timeoutSeconds),
        // One string, because the CDK indents each item of a list in the template.
        runCommand: [...headOf(document), withoutPlaceholders(document.script.trimEnd())],
      },
    },
  ],
});

/**
 * The text that is put between two opening braces, so that SSM does not read `{{` as a parameter. It never follows a brace in shell
 * syntax.
 */
const MARK = '~~';
const END = 'END_OF_SCRIPT';

/**
 * SSM reads `{{` as the start of a parameter, but `docker` and `kubectl` need it for templates. The braces are
 * therefore separated until the script is on the node.
 */
const withoutPlaceholders = (script: string): string => {
  if (!script.includes('{{')) return script;
  if (script.includes(`{${MARK}`) || script.includes(END))
    throw new Error(`a script cannot have "{${MARK}" or "${END}" in it`);
  const apart = script.replace(/\{(?=\{)/g, `{${MARK}`);
  return [`source <(sed 's/{${MARK}/{/g' <<'${END}'`, apart, END, ')'].join('\n');
};
