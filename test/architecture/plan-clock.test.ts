import { type Node, parseSync, Visitor } from 'oxc-parser';
import { describe, expect, it } from 'vitest';
import { type SourceFile, sourceFiles } from './source-files.js';

const CLOCK = 'lib/core/base/plan-clock.ts';

/** The planner, and every rule that it shares with other code. */
const decisions = sourceFiles(['lib/core'], /\.ts$/).filter(
  ({ path, text }) =>
    path !== CLOCK && (path.startsWith('lib/core/plan/') || text.includes('/plan-clock.js')),
);

/** The functions that set a timer when they get the clock. */
const TIMED = new Set([
  'hasReached',
  'readStateAndSetTimer',
  ...decisions.flatMap(({ text }) =>
    [...text.matchAll(/const (\w+) = \((?:(?!=>|;)[\s\S])*?\bnow: ClockOrInstant\b/g)].map(
      ([, name]) => name,
    ),
  ),
]);
/** These only convert the present into a timestamp. */
const STAMPS = new Set(['enterPhase']);

/** Comparisons with the present that set no timer: by an operator, or by passing a plain instant to a rule that takes the clock. */
const bypasses = ({ path, text }: SourceFile): readonly string[] => {
  const source = ({ start, end }: Node) => text.slice(start, end);
  const derived = new Set(['now', 'instant']);
  /** The expression is the present, or a sum or difference with it. */
  const isPresent = (node: Node): boolean => {
    if (node.type === 'Identifier') return derived.has(node.name);
    if (node.type === 'MemberExpression') return /\.(now|instant)$/.test(source(node));
    if (node.type === 'ParenthesizedExpression') return isPresent(node.expression);
    if (node.type === 'CallExpression') return /^(instantOf|nowWithoutTimer)$/.test(source(node.callee));
    const isSum = node.type === 'BinaryExpression' && ['+', '-'].includes(node.operator);
    return (isSum || node.type === 'LogicalExpression') && (isPresent(node.left) || isPresent(node.right));
  };
  const found: Node[] = [];
  new Visitor({
    VariableDeclarator: ({ id, init }) => {
      if (id.type === 'Identifier' && init && isPresent(init)) derived.add(id.name);
    },
    BinaryExpression: (node) => {
      if (/^[<>]=?$/.test(node.operator) && (isPresent(node.left) || isPresent(node.right))) found.push(node);
    },
    CallExpression: (node) => {
      const name = source(node.callee);
      const isPlain = (argument: Node) => /^(instantOf\(\w+\)|[\w.]+\.instant)$/.test(source(argument));
      const before = text.slice(0, node.start).split('\n').slice(-8).join('\n');
      if (TIMED.has(name) && !STAMPS.has(name) && node.arguments.some(isPlain)) found.push(node);
      if (name === 'nowWithoutTimer' && !/\bno timer\b/i.test(before)) found.push(node);
    },
  }).visit(parseSync(path, text).program);
  return found.map((node) => `${path}: ${source(node)}`);
};

describe('a decision', () => {
  it("compares with the current time only through the plan's clock, or says why it needs no timer", () => {
    expect(decisions.map(({ path }) => path)).toContain('lib/core/member/standing.ts');
    expect(decisions.flatMap(bypasses)).toEqual([]);
  });

  it.each([
    'now < until',
    'situation.now.instant - at >= PATIENCE_MS',
    'const age = instantOf(now) - at; age > PATIENCE_MS',
    '(heldSince ?? now) >= deadline',
    'freezeInForce(group, now.instant)',
    'hasReached(nowWithoutTimer(now), until)',
  ])('may not contain %s', (text) => {
    expect(bypasses({ path: 'rule.ts', text })).toHaveLength(1);
  });
});
