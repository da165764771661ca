import type { Trail } from './trail.js';

/** What we expect to see. An open question has no answer that we believe in. */
export type Expected =
  | { readonly atMost: number; readonly unit: string }
  | { readonly atLeast: number; readonly unit: string }
  | { readonly is: string | number }
  | 'open question';

export type Seen = string | number | undefined;

/** Something that Holdfast takes for granted of AWS. */
export interface Belief {
  readonly name: string;
  readonly says: string;
  /** AWS's word for it, or where else it comes from. */
  readonly source: string;
  /** How a run observes it. */
  readonly observed: string;
  readonly expected: Expected;
  /** From what a run saw; `undefined` when it did not come to that. */
  readonly seen: (trail: Trail) => Seen;
}

export type Verdict = 'as believed' | 'DIFFERS' | 'answered' | 'not seen';

export interface Finding extends Omit<Belief, 'seen'> {
  readonly seen?: string | number;
  readonly verdict: Verdict;
}

/** Holds beliefs against what a run saw. */
export const judge = (beliefs: readonly Belief[], trail: Trail): readonly Finding[] =>
  beliefs.map(({ seen: look, ...belief }) => {
    const seen = look(trail);
    return { ...belief, ...(seen === undefined ? {} : { seen }), verdict: verdictOf(belief.expected, seen) };
  });

const verdictOf = (expected: Expected, seen: Seen): Verdict => {
  if (seen === undefined) return 'not seen';
  if (expected === 'open question') return 'answered';
  return holds(expected, seen) ? 'as believed' : 'DIFFERS';
};

const holds = (expected: Exclude<Expected, string>, seen: string | number): boolean => {
  if ('is' in expected) return seen === expected.is;
  if (typeof seen !== 'number') return false;
  return 'atMost' in expected ? seen <= expected.atMost : seen >= expected.atLeast;
};
