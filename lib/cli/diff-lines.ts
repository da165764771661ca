import { diffArrays } from 'diff';

/** One line of a diff. The kind `skip` stands for a run of unchanged lines that is left out. */
export type DiffLine =
  | { readonly kind: 'same' | 'added' | 'removed'; readonly text: string }
  | { readonly kind: 'skip'; readonly count: number };

/**
 * The search takes at most (lines × edits) steps. When it would need more, everything between the first and the last change is shown
 * as removed and added.
 */
const MAX_DIFF_STEPS = 4_000_000;

/** The shortest difference of two texts by lines, with `context` unchanged lines around each change. */
export const diffLines = (before: string, after: string, context = 3): readonly DiffLine[] => {
  const [from, to] = [linesOf(before), linesOf(after)];
  const start = sharedStart(from, to);
  const end = sharedStart(from.slice(start).reverse(), to.slice(start).reverse());
  const middle = changes(from.slice(start, from.length - end), to.slice(start, to.length - end));
  return fold(
    [...from.slice(0, start).map(same), ...middle, ...from.slice(from.length - end).map(same)],
    context,
  );
};

const linesOf = (text: string): readonly string[] => (text === '' ? [] : text.split('\n'));

const same = (text: string): Whole => ({ kind: 'same', text });

type Whole = Exclude<DiffLine, { kind: 'skip' }>;

const sharedStart = (a: readonly string[], b: readonly string[]): number => {
  let shared = 0;
  while (shared < a.length && shared < b.length && a[shared] === b[shared]) shared += 1;
  return shared;
};

const changes = (from: string[], to: string[]): readonly Whole[] => {
  const maxEditLength = Math.floor(MAX_DIFF_STEPS / Math.max(1, from.length + to.length));
  const runs = diffArrays(from, to, { maxEditLength }) ?? [
    { removed: true, added: false, value: from },
    { removed: false, added: true, value: to },
  ];
  return runs.flatMap(({ added, removed, value }) =>
    value.map((text): Whole => ({ kind: added ? 'added' : removed ? 'removed' : 'same', text })),
  );
};

/** Folds runs of unchanged lines that are further than `context` lines from a change. A single line is not folded. */
const fold = (lines: readonly Whole[], context: number): readonly DiffLine[] => {
  const near = lines.map((_, index) =>
    lines.slice(Math.max(0, index - context), index + context + 1).some(({ kind }) => kind !== 'same'),
  );
  const folded: DiffLine[] = [];
  let skipped: Whole[] = [];
  const flush = () => {
    folded.push(...(skipped.length > 1 ? [{ kind: 'skip', count: skipped.length } as const] : skipped));
    skipped = [];
  };
  lines.forEach((line, index) => {
    if (!near[index]) {
      skipped.push(line);
      return;
    }
    flush();
    folded.push(line);
  });
  flush();
  return folded;
};
