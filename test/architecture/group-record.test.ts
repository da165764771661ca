import { type Node, parseSync, Visitor } from 'oxc-parser';
import { describe, expect, it } from 'vitest';
import { type SourceFile, sourceFiles } from './source-files.js';

const nameOf = (node: Node): string =>
  node.type === 'Identifier' ? node.name : node.type === 'Literal' ? String(node.value) : '';

/** Copying `watch` into a view or a condition changes no state, and a `CommitPrecondition` is only compared. */
const watchWrites = ({ path, text }: SourceFile): readonly string[] => {
  const found: Node[] = [];
  const conditions: Node[] = [];
  const source = ({ start, end }: Node) => text.slice(start, end);
  new Visitor({
    VariableDeclarator: (node) => {
      if (source(node.id).endsWith(': CommitPrecondition')) conditions.push(node);
    },
    ObjectExpression: ({ properties }) => {
      for (const node of properties)
        if (
          node.type === 'Property' &&
          nameOf(node.key) === 'watch' &&
          !/^([\w.?]+\.)?watch\b/i.test(source(node.value))
        )
          found.push(node);
    },
    AssignmentExpression: (node) => {
      if (node.left.type === 'MemberExpression' && nameOf(node.left.property) === 'watch') found.push(node);
    },
  }).visit(parseSync(path, text).program);
  return found
    .filter((node) => !conditions.some(({ start, end }) => start <= node.start && node.end <= end))
    .map((node) => `${path}: ${source(node)}`);
};

const EVIDENCE = ['finished', 'tried', 'untried'];
/** A member and a plan have flags with these names. Any other receiver or type counts as a group's record. */
const OTHER_RECEIVERS = /^(entry|input|moved|plan)$/;
const OTHER_TYPES =
  /\}: (Pick<)?(ClassifiedMember|DerivedMemberState|Plan|RolloutStep|AdvanceRolloutInput)\b/;

const evidenceReads = ({ path, text }: SourceFile): readonly string[] => {
  const found: Node[] = [];
  const source = ({ start, end }: Node) => text.slice(start, end);
  new Visitor({
    MemberExpression: (node) => {
      if (EVIDENCE.includes(nameOf(node.property)) && !OTHER_RECEIVERS.test(nameOf(node.object)))
        found.push(node);
    },
    ObjectPattern: (node) => {
      // A name of underscores discards the value.
      const reads = node.properties.some(
        (it) => it.type === 'Property' && EVIDENCE.includes(nameOf(it.key)) && !/^_+$/.test(nameOf(it.value)),
      );
      if (reads && !OTHER_TYPES.test(source(node))) found.push(node);
    },
  }).visit(parseSync(path, text).program);
  return found.map((node) => `${path}: ${source(node)}`);
};

const outside = (folder: string, word: RegExp) =>
  sourceFiles(['lib/core', 'lib/app', 'lib/aws', 'lambdas'], /\.ts$/).filter(
    ({ path, text }) => !path.startsWith(folder) && word.test(text),
  );

describe("a group's record", () => {
  it('gets its watch state only in core/group', () => {
    expect(outside('lib/core/group/', /\bwatch\b/).flatMap(watchWrites)).toEqual([]);
  });

  it('has its evidence about revisions read only in core/revision', () => {
    expect(outside('lib/core/revision/', /finished|tried/).flatMap(evidenceReads)).toEqual([]);
  });

  it.each([
    "save({ watch: 'free' })",
    'save({ watch: next })',
    'change.watch = next',
    'state.group.finished?.includes(1)',
    "it['tried']",
    'const { untried: numbers } = record',
    '({ finished }: GroupRecord) => finished',
  ])('is guarded against %s', (text) => {
    const file = { path: 'sample.ts', text };
    expect([...watchWrites(file), ...evidenceReads(file)]).toHaveLength(1);
  });
});
