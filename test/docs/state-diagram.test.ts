import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { lives, play } from '../core/member/lives.js';

const page = readFileSync(new URL('../../docs/internals/protocol/health.md', import.meta.url), 'utf8');
const arrows = [...page.matchAll(/^ +(\S+) --> (\w+)/gm)].map(([, from = '', to = '']) => ({ from, to }));

const PLACED = ['booting', 'healthy', 'unhealthy', 'unknown'];
const OUTSIDE = ['warm', 'stopped', 'absent', 'standby'];
const EXITS = ['absent', 'leaving', 'ending', 'gone'];

/** The moves that an arrow stands for, by the sentences around the diagram. */
const movesOf = ({ from, to }: (typeof arrows)[number]): readonly string[] => {
  const sources = from !== 'placed' ? [from] : EXITS.includes(to) ? [...PLACED, ...OUTSIDE] : PLACED;
  const returns = from === 'absent' || from === 'gone';
  const targets = to !== 'placed' ? [to] : returns ? [...PLACED, ...OUTSIDE, 'leaving'] : PLACED;
  return sources.flatMap((source) => targets.map((target) => `${source} --> ${target}`));
};

describe('the state diagram of protocol/health.md', () => {
  const seen = new Set<string>();
  for (const life of fc.sample(lives, { seed: 1, numRuns: 2000 })) {
    let before = '[*]';
    for (const { standing } of play(life)) {
      if (standing.bucket !== before) seen.add(`${before} --> ${standing.bucket}`);
      before = standing.bucket;
    }
  }

  it('has an arrow for every move of a member', () => {
    const drawn = new Set(arrows.flatMap(movesOf));
    expect([...seen].filter((move) => !drawn.has(move))).toEqual([]);
  });

  it('has no arrow that no member takes', () => {
    expect(arrows.filter((arrow) => !movesOf(arrow).some((move) => seen.has(move)))).toEqual([]);
  });
});
