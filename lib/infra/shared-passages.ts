/** One or more whole lines of a script. */
export interface ScriptTextSegment {
  readonly text: string;
  /** Whether the template stores the text once, and scripts refer to it. */
  readonly isShared: boolean;
}

/** The size of one `Fn::FindInMap` as the CDK indents it, and of the break in the text around it. */
const REFERENCE_BYTES = 170;

/** The attributes that one mapping may have (CloudFormation User Guide, "Understand CloudFormation quotas"). */
const MAX_SHARED_PASSAGES = 200;

/** The most bytes of a shared passage. The quotas name no limit for a mapping's value, so this is the limit for a parameter's value. */
const MAX_PASSAGE_BYTES = 4_096;

/** Splits scripts so that text which several of them contain is stored once. A script is its passages, joined by line breaks. */
export function deduplicateScriptSegments(scripts: readonly string[]): Split {
  // The result is cached, because an app with several control planes asks for the same scripts again.
  const key = JSON.stringify(scripts);
  if (cached?.key !== key) cached = { key, split: splitScripts(scripts) };
  return cached.split;
}

type Split = readonly (readonly ScriptTextSegment[])[];

let cached: { readonly key: string; readonly split: Split } | undefined;

function splitScripts(scripts: readonly string[]): Split {
  let split = scripts.map((script) =>
    blocksOf(script).map((text): ScriptTextSegment => ({ text, isShared: false })),
  );
  for (let count = 0; count < MAX_SHARED_PASSAGES; count++) {
    const best = bestToShare(split);
    if (best === undefined) break;
    split = split.map((passages) => share(passages, best));
  }
  return split.map(joinUnshared);
}

/** Splits a script into blocks: functions and other top-level commands. Any other split would be correct too, but slower or larger. */
const blocksOf = (script: string): readonly string[] => script.split(/\n(?=\w)/);

interface Run {
  readonly blocks: readonly string[];
  readonly savedBytes: number;
}

/** The run of unshared blocks that saves the most bytes, if any saves some. */
function bestToShare(scripts: readonly (readonly ScriptTextSegment[])[]): readonly string[] | undefined {
  const all = scripts.flatMap((passages) => [
    ...passages.map(({ text, isShared }) => (isShared ? undefined : text)),
    undefined,
  ]);
  let best: Run | undefined;
  const extend = (starts: readonly number[], run: readonly string[], runBytes: number): void => {
    const byNext = new Map<string, number[]>();
    for (const start of starts) {
      const next = all[start + run.length];
      if (next === undefined) continue;
      const found = byNext.get(next);
      if (found === undefined) byNext.set(next, [start]);
      else found.push(start);
    }
    for (const [next, found] of byNext) {
      const bytes = runBytes + next.length + 1;
      if (found.length < 2 || bytes > MAX_PASSAGE_BYTES) continue;
      const blocks = [...run, next];
      const savedBytes = (found.length - 1) * bytes - found.length * REFERENCE_BYTES;
      if (savedBytes > (best?.savedBytes ?? 0)) best = { blocks, savedBytes };
      extend(found, blocks, bytes);
    }
  };
  extend([...all.keys()], [], 0);
  return best?.blocks;
}

function share(passages: readonly ScriptTextSegment[], blocks: readonly string[]): ScriptTextSegment[] {
  const result = [...passages];
  for (let at = 0; at < result.length; at++) {
    if (blocks.every((text, n) => result[at + n]?.text === text && !result[at + n]?.isShared))
      result.splice(at, blocks.length, { text: blocks.join('\n'), isShared: true });
  }
  return result;
}

function joinUnshared(passages: readonly ScriptTextSegment[]): readonly ScriptTextSegment[] {
  const joined: ScriptTextSegment[] = [];
  for (const passage of passages) {
    const last = joined.at(-1);
    if (last === undefined || last.isShared || passage.isShared) joined.push(passage);
    else joined[joined.length - 1] = { text: `${last.text}\n${passage.text}`, isShared: false };
  }
  return joined;
}
