import { appendFileSync, existsSync, readFileSync, truncateSync } from 'node:fs';
import { distribute } from '../command/pool.js';
import { commandOf } from '../command/task.js';
import { type Choice, MODES } from './modes.js';

/** A finished story: one line of a campaign's file. */
export interface Result extends Choice {
  readonly commit: string;
  readonly failure?: string;
}

export interface Campaign {
  readonly file: string;
  readonly commit: string;
  readonly from: number;
  readonly stories: number;
  /** All modes by default. */
  readonly modes?: readonly string[];
}

/** Plays a story. Resolves to why it failed, or to `undefined` if it passed. */
export type Player = (choice: Choice) => Promise<string | undefined>;

/**
 * The modes take turns, so that any part of a campaign covers them evenly. Each mode has its own range of consecutive seeds: generators
 * choose features by a seed's remainder, so every eighth seed would never reach some of them.
 */
const choicesOf = ({ from, stories, modes = MODES }: Campaign): readonly Choice[] => {
  const turns = Math.ceil(stories / modes.length);
  return Array.from({ length: turns }, (_, turn) =>
    modes.map((mode, index) => ({ mode, seed: from + index * turns + turn })),
  )
    .flat()
    .slice(0, stories);
};

/** Reads the finished stories, and removes a last line that was cut off. Throws if any is of another commit. */
const resume = ({ file, commit }: Campaign): Result[] => {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const whole = text.slice(0, text.lastIndexOf('\n') + 1);
  const foreign = new Error(`${file} is not the file of a campaign; give another --file`);
  if (text !== '' && !/^\{"commit":/.test(text)) throw foreign;
  const results = whole
    .split('\n')
    .slice(0, -1)
    .map((line): Result => JSON.parse(line));
  const other = results.find((result) => result.commit !== commit);
  if (other !== undefined)
    throw new Error(
      `${file} has stories of commit ${other.commit}, and this is ${commit}; check out that commit, or give another --file`,
    );
  if (whole !== text) truncateSync(file, Buffer.byteLength(whole));
  return results;
};

/** Plays up to `most` of the stories that the file lacks, one at a time on each player. Returns all that the file then holds. */
export const runCampaign = async (
  campaign: Campaign,
  players: readonly Player[],
  { most = campaign.stories, onResult }: { most?: number; onResult?: (all: readonly Result[]) => void } = {},
): Promise<{ readonly results: readonly Result[]; readonly left: number }> => {
  const results = resume(campaign);
  const done = new Set(results.map(commandOf));
  const open = choicesOf(campaign).filter((choice) => !done.has(commandOf(choice)));
  const part = open.slice(0, most);
  await distribute(players, part, async (choice, play) => {
    const failure = await play(choice);
    const result = { commit: campaign.commit, ...choice, ...(failure === undefined ? {} : { failure }) };
    appendFileSync(campaign.file, `${JSON.stringify(result)}\n`);
    results.push(result);
    onResult?.(results);
  });
  return { results, left: open.length - part.length };
};

export const failedOf = (results: readonly Result[]): readonly Result[] =>
  results.filter(({ failure }) => failure !== undefined);

/** Each failure with its command, and then the failures over the stories played, by mode. */
export const reportOf = (results: readonly Result[]): readonly string[] => {
  const row = (name: string, some: readonly Result[]): string =>
    `${name.padEnd(12)} ${failedOf(some).length} failed of ${some.length}`;
  const ofMode = Object.fromEntries(MODES.map((mode) => [mode, results.filter((one) => one.mode === mode)]));
  return [
    ...failedOf(results).map((one) => `${one.mode} ${one.seed}: ${one.failure}\n  again: ${commandOf(one)}`),
    ...Object.entries(ofMode).map(([mode, some]) => row(mode, some)),
    row('all', results),
  ];
};
