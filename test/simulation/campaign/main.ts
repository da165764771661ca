import { execFileSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { Command, InvalidArgumentError, Option } from 'commander';
import { withBundled } from '../runner/bundled.js';
import { forkedPlayer } from './forked-player.js';
import { failedOf, type Result, reportOf, runCampaign } from './ledger.js';
import { MODES, type Mode } from './modes.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim();

const wholeNumber =
  (least: number, most: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Give a whole number from ${least} to ${most}.`);
  };

const command: Command = new Command('npm run simulate:campaign --')
  .description('Plays stories of all modes at one commit. The same command continues where it stopped.')
  .requiredOption('--stories <count>', 'the total number of stories', wholeNumber(1, 1e6))
  .requiredOption('--from <seed>', 'the first seed', wholeNumber(1, 2 ** 31))
  .addOption(new Option('--modes <names...>', 'play only these modes').choices(MODES))
  .option('--file <path>', 'where the finished stories are recorded', 'campaign.jsonl')
  .option('--part <count>', 'stop after this many stories; 0 only reports', wholeNumber(0, 1e6))
  .option('--workers <count>', 'the number of processes', wholeNumber(1, 256), availableParallelism())
  .parse();
const { part, workers, ...chosen } = command.opts<{
  stories: number;
  from: number;
  modes?: Mode[];
  file: string;
  part?: number;
  workers: number;
}>();

if (git('status', '--porcelain', '--untracked-files=no') !== '')
  command.error(
    'error: the checkout has uncommitted changes; commit them, since a campaign measures a commit',
  );
const commit = git('rev-parse', 'HEAD');

const onResult = (all: readonly Result[]): void => {
  if (all.length % 100 === 0) say(`${all.length} stories, ${failedOf(all).length} failed`);
};

const { results, left } = await withBundled('./campaign/worker.ts', (program) => {
  const players = Array.from({ length: workers }, () => forkedPlayer(program));
  const plays = players.map(({ play }) => play);
  return runCampaign({ ...chosen, commit }, plays, { most: part ?? chosen.stories, onResult }).finally(() => {
    for (const { stop } of players) stop();
  });
}).catch((error: Error) => command.error(`error: ${error.message}`));

for (const line of reportOf(results)) say(line);
say(
  `commit ${commit}: ${left === 0 ? 'complete' : `${left} stories left; run the same command to continue`}`,
);
process.exitCode = failedOf(results).length === 0 ? 0 : 1;
