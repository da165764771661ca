import { contentHash } from '../../core/base/content-hash.js';
import { InvalidInputError, NotSignedError } from '../../core/base/errors.js';
import type { GroupId } from '../../core/base/ids.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import { commitLimitChecker } from '../../core/spec/commit-limits.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { SignedDocument, SpecDocument } from '../api-types.js';
import type { CommitRequest } from '../commit/commit-request.js';
import type { CommitOrigin } from '../commit/origin.js';
import { signatureShortfall } from '../commit/require-signed.js';
import type { Runtime } from '../runtime.js';

/** The input of a commit: specs, or the text of one document or of several. */
export interface CommitInput {
  readonly Specs?: readonly SpecDocument[];
  /** The text of a file, as it was signed. */
  readonly Document?: string;
  readonly Signatures?: readonly string[];
  readonly Documents?: readonly SignedDocument[];
  readonly Pretend?: boolean;
}

interface ParsedCommitInput extends Pick<CommitRequest, 'signed'> {
  readonly specs: readonly ParsedSpec[];
  readonly origin: Pick<CommitOrigin, 'admission' | 'rejected'>;
}

/**
 * Parses the groups of a commit, and determines which signatures or which exemption allow it. Signatures are verified first, over
 * the exact text that is then parsed.
 * @throws {NotSignedError}
 * @throws {InvalidInputError} with every mistake.
 */
export const parseCommitInput = (runtime: Runtime, given: CommitInput): ParsedCommitInput => {
  const { Specs, Document, Documents, Pretend = false } = given;
  if (Documents !== undefined) return parseSignedFiles(runtime, Documents, Pretend);
  const origin = verifiedOrigin(runtime, given, Pretend);
  if (Document === undefined) return { specs: parseAllSpecs(runtime, Specs ?? []), origin };
  const specs = parseText(runtime, Document);
  if (Specs !== undefined && !isSame(Specs, specs))
    throw invalidInputAt('Specs', 'are not what Document declares: leave them out');
  return { specs, origin };
};

/**
 * Parses several signed files. A group is admitted only by the signatures of its own file. All files are verified before any is
 * parsed.
 */
const parseSignedFiles = (
  runtime: Runtime,
  files: readonly SignedDocument[],
  pretend: boolean,
): ParsedCommitInput => {
  const named = files.map((file, index) => {
    const name = file.Name ?? `Documents.${index}`;
    return { name, text: file.Document, origin: verifiedOrigin(runtime, file, pretend, `${name}: `) };
  });
  const specs: ParsedSpec[] = [];
  const issues: InputIssue[] = [];
  const signed = new Map<GroupId, ParsedCommitInput['origin']>();
  const spend = commitLimitChecker();
  for (const { name, text, origin } of named) {
    try {
      const groups = parseText(runtime, text);
      for (const { spec } of groups) {
        if (signed.has(spec.id)) issues.push(givenTwice(spec.id));
        signed.set(spec.id, origin);
      }
      specs.push(...groups);
      const excess = spend(groups.map(({ properties }) => ({ Properties: properties })));
      if (excess === undefined) continue;
      issues.unshift({ path: 'Documents', message: excess });
      break;
    } catch (error) {
      if (!(error instanceof InvalidInputError)) throw error;
      issues.push(...error.issues.map((issue) => ({ ...issue, path: issue.path || name })));
      // Parsing stops after too many errors, because invalid files do not count towards the commit's size limit, which therefore
      // cannot bound the work.
      if (issues.length >= MAX_DOCUMENT_ISSUES) break;
    }
  }
  if (issues.length > 0) throw new InvalidInputError(issues);
  return { specs, origin: {}, signed };
};

const MAX_DOCUMENT_ISSUES = 20;

/**
 * Verifies a document's signatures, and returns the commit's origin.
 * @throws {NotSignedError} if the text lacks signatures. A pretended commit gets a warning later instead.
 */
const verifiedOrigin = (
  runtime: Runtime,
  { Document, Signatures = [] }: CommitInput,
  pretend: boolean,
  prefix = '',
): ParsedCommitInput['origin'] => {
  const { signers, unsigned } = runtime;
  const origin = originOf(runtime, Document, Signatures);
  if (signers === undefined || unsigned !== undefined || pretend) return origin;
  const { admission, rejected = [] } = origin;
  const lack = signatureShortfall(signers, { signatures: admission?.signatures ?? [], rejected });
  if (lack !== undefined) throw new NotSignedError(`${prefix}${lack}`);
  return origin;
};

const originOf = (
  { signers, unsigned, clock }: Runtime,
  text: string | undefined,
  armored: readonly string[],
): ParsedCommitInput['origin'] => {
  if (signers === undefined) return {};
  if (unsigned !== undefined) return { admission: { unsigned } };
  if (text === undefined) return {};
  const { signatures, rejected } = signers.examine(text, armored, clock.now());
  return { admission: { signatures }, rejected };
};

const parseText = ({ readDocument }: Runtime, text: string): readonly ParsedSpec[] => {
  if (readDocument === undefined) throw invalidInputAt('Document', 'cannot be read here: give Specs');
  const parsed = readDocument(text, '');
  if (!parsed.ok) throw new InvalidInputError(parsed.issues);
  return parsed.value;
};

const isSame = (specs: readonly SpecDocument[], parsed: readonly ParsedSpec[]): boolean => {
  const hashes = (all: readonly (readonly [id: string, properties: Json])[]) =>
    all.map((one) => contentHash([...one])).sort();
  const [ours, theirs] = [
    hashes(specs.map(({ ID, Properties }) => [ID, Properties])),
    hashes(parsed.map(({ spec, properties }) => [spec.id, properties])),
  ];
  return ours.join() === theirs.join();
};

const invalidInputAt = (path: string, message: string): InvalidInputError =>
  new InvalidInputError([{ path, message }]);

const givenTwice = (id: string): InputIssue => ({
  path: `groups.${id}`,
  message: `group "${id}" is given twice`,
});

/** Parses every spec and throws all their mistakes at once. `stored` marks specs that were committed before. */
export const parseAllSpecs = (
  runtime: Pick<Runtime, 'parser'>,
  specs: readonly SpecDocument[],
  stored = false,
): readonly ParsedSpec[] => {
  const parsed = specs.map((spec) => runtime.parser.group(spec.ID, spec.Properties, stored));
  const issues = parsed.flatMap((result) => (result.ok ? [] : result.issues));
  const repeated = specs.filter((spec, index) => specs.findIndex((other) => other.ID === spec.ID) !== index);
  const all: readonly InputIssue[] = [...issues, ...repeated.map(({ ID }) => givenTwice(ID))];
  if (all.length > 0) throw new InvalidInputError(all);
  return parsed.flatMap((result) => (result.ok ? [result.value] : []));
};
