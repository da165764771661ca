import { createHash } from 'node:crypto';
import { Aws, CfnMapping, Fn, Stack, Token } from 'aws-cdk-lib';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import { CfnDocument } from 'aws-cdk-lib/aws-ssm';
import { Construct } from 'constructs';
import { DOCUMENT_PREFIX_KEY, ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import { CFN_NAMED_DOCUMENTS, packDocumentNames } from '../core/document-names.js';
import { type BuiltDocument, type DocumentContent, readBuiltDocuments } from './bundles.js';
import { deduplicateScriptSegments, type ScriptTextSegment } from './shared-passages.js';

/**
 * The number of documents that CloudFormation may change in parallel without being throttled by Systems Manager. AWS's
 * Automated Security Response uses the same limit (`ssm-doc-rate-limit.ts`).
 */
const AT_ONCE = 5;

export interface DocumentsProps {
  readonly bundles?: string;
  /** Encrypts the secrets that the scripts write. */
  readonly secretsKey: IKey;
}

interface Made {
  readonly name: string;
  readonly kind: 'look' | 'act';
  readonly ref: string;
  readonly arn: string;
}

/**
 * The fixed scripts that may run on nodes, as Systems Manager documents. A changed script becomes a new version of its
 * document. The names share a prefix, so that more documents need no more space in the functions' environment or in the
 * role of reconcile.
 */
export class Documents extends Construct {
  readonly #prefix: string;
  readonly #made: readonly Made[];

  constructor(scope: Construct, id: string, props: DocumentsProps) {
    super(scope, id);
    const built = readBuiltDocuments(props.bundles);
    const writers = built.filter(mayWriteSecrets).map(({ name }) => name);
    refuseName(Stack.of(this).stackName);
    this.#prefix = prefixOf(this);
    const documents: CfnDocument[] = [];
    this.#made = withSharedText(this, built).map(({ name, kind, content }) => {
      const document = new CfnDocument(this, pascal(name), {
        content: writers.includes(name) ? withSecretsKey(content, props.secretsKey) : content,
        documentFormat: 'JSON',
        documentType: 'Command',
        targetType: '/AWS::EC2::Instance',
        updateMethod: 'NewVersion',
        ...(CFN_NAMED_DOCUMENTS.includes(name) ? {} : { name: `${this.#prefix}${name}` }),
      });
      const before = documents.at(-AT_ONCE);
      if (before && documents.length >= AT_ONCE) document.addResourceDependency(before);
      documents.push(document);
      return { name, kind, ref: document.ref, arn: arnOf(document) };
    });
  }

  /** The documents that a function may send: all of them, or only the read-only ones. */
  of(kind: DocumentKind): SendableDocuments {
    const some = this.#made.filter((it) => kind === 'all' || it.kind === kind);
    const [older, newer] = [true, false].map((is) =>
      some.filter(({ name }) => CFN_NAMED_DOCUMENTS.includes(name) === is),
    ) as [Made[], Made[]];
    const names = {
      ...Object.fromEntries(older.map(({ name, ref }) => [name, ref])),
      ...(newer.length === 0 ? {} : { [DOCUMENT_PREFIX_KEY]: this.#prefix }),
    };
    return {
      arns: [
        ...older.map(({ arn }) => arn),
        ...(kind === 'all' && newer.length > 0
          ? [`arn:${Aws.PARTITION}:ssm:${Aws.REGION}:${Aws.ACCOUNT_ID}:document/${this.#prefix}*`]
          : newer.map(({ arn }) => arn)),
      ],
      environment: { [ENVIRONMENT_VARIABLES.documents]: packDocumentNames(names) },
    };
  }
}

/**
 * A prefix that is unique to one control plane in the account. It combines the start of the stack's UUID
 * (`…:stack/<name>/<uuid>`) with a hash of the construct's path.
 */
const prefixOf = (documents: Documents): string => {
  const id = Fn.select(0, Fn.split('-', Fn.select(2, Fn.split('/', Aws.STACK_ID))));
  return `holdfast-${id}-${pathHash(documents)}-`;
};

/**
 * Returns a document's ARN as an `Fn::Sub`. Four roles list these ARNs, and a substitution takes a third of a join's bytes in the
 * template.
 */
const arnOf = ({ logicalId }: CfnDocument): string =>
  Fn.sub(`arn:\${AWS::Partition}:ssm:\${AWS::Region}:\${AWS::AccountId}:document/\${${logicalId}}`);

const hashOf = (text: string, digits: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, digits);

const pathHash = (documents: Documents): string => {
  const path = documents.node.scopes.slice(Stack.of(documents).node.scopes.length).map((it) => it.node.id);
  return hashOf(path.join('/'), 6);
};

/**
 * Most of a script is functions that other scripts have too. The template stores those once, in a mapping, and each passage is an item of
 * `runCommand`, which the agent writes as lines of one file. A key is the hash of its text, so `cdk diff` lists each changed document.
 */
function withSharedText(scope: Documents, documents: readonly BuiltDocument[]): readonly BuiltDocument[] {
  const scripts = documents.flatMap(({ content }) =>
    content.mainSteps.flatMap(({ inputs }) => inputs.runCommand.slice(-1)),
  );
  const split = deduplicateScriptSegments(scripts);
  // The first letter keeps a key from reading as a number in YAML, which `aws cloudformation package` writes.
  const keyOf = (text: string) => `h${hashOf(text, 10)}`;
  const shared = split.flat().flatMap(({ text, isShared }) => (isShared ? [[keyOf(text), text]] : []));
  if (shared.length === 0) return documents;
  const mapping = new CfnMapping(scope, 'Scripts', {
    mapping: { sh: Object.fromEntries(shared) },
    lazy: false,
  });
  mapping.overrideLogicalId(`Scripts${pathHash(scope)}`);
  const stored = ({ text, isShared }: ScriptTextSegment) =>
    isShared ? mapping.findInMap('sh', keyOf(text)) : text;
  const items = new Map(split.map((passages, at) => [scripts[at], passages.map(stored)]));
  return documents.map((document) => ({
    ...document,
    content: withCommands(document.content, (lines) => lines.flatMap((line) => items.get(line) ?? line)),
  }));
}

const withCommands = (
  content: DocumentContent,
  change: (lines: readonly string[]) => readonly string[],
): DocumentContent => ({
  ...content,
  mainSteps: content.mainSteps.map(({ inputs, ...step }) => ({
    ...step,
    inputs: { ...inputs, runCommand: change(inputs.runCommand) },
  })),
});

const mayWriteSecrets = ({ content }: BuiltDocument): boolean =>
  JSON.stringify(content).includes('SecretsKey');

/**
 * Puts the key's ARN at the top of a script. It cannot be a new parameter, because commands of one release must work
 * with the documents of another.
 */
const withSecretsKey = (content: DocumentContent, { keyArn }: IKey): DocumentContent =>
  withCommands(content, ([shell = '', ...lines]) => [shell, `SecretsKey='${keyArn}'`, ...lines]);

/**
 * Refuses a stack name that would give the SSM documents invalid names. CloudFormation starts a document's name with the stack's
 * name, and Systems Manager reserves the prefix "aws" (API Reference, CreateDocument, `Name`). CloudFormation omits a stack name
 * that starts with `aws-`, `amazon` or `amzn`.
 */
function refuseName(stackName: string): void {
  if (Token.isUnresolved(stackName)) return;
  if (/^aws(?!-)/i.test(stackName))
    throw new Error(
      `a stack with SSM documents cannot be called "${stackName}": names that begin with "aws" are AWS's own; choose another`,
    );
}

export type DocumentKind = 'look' | 'all';

export interface SendableDocuments {
  /** The documents' ARNs. One of them may be a wildcard pattern. */
  readonly arns: readonly string[];
  /** The environment variables from which a function reads the documents' names. */
  readonly environment: Readonly<Record<string, string>>;
}

const pascal = (name: string): string =>
  name.replace(/(?:^|[^A-Za-z0-9]{1,8})([A-Za-z0-9])/g, (_, first: string) => first.toUpperCase());
