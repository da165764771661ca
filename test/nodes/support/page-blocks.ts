import { readFileSync } from 'node:fs';

/** The code blocks of one section of a task page. */
export const blocksOf = (page: string, heading: string): readonly string[] => {
  const text = readFileSync(new URL(`../../../docs/tasks/${page}.md`, import.meta.url), 'utf8');
  const section = text.split(/^## /m).find((it) => it.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```(?:sh|bash|sql)\n([\s\S]*?)^```$/gm)].map(
    ([, block = '']) => block,
  );
  if (blocks.length === 0) throw new Error(`${page}.md has no commands under "${heading}"`);
  return blocks;
};
