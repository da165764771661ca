import { execFileSync } from 'node:child_process';
import { Command, Option } from 'commander';
import { withPool } from '../command/pool.js';
import { say, wholeNumber, workersOption } from '../command/terminal.js';
import { failedOf, type Player, type Result, reportOf, runCampaign } from './ledger.js';
import { MODES } from './modes.js';

const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim();

/** A story takes seconds, so one that takes this long never ends. */
const MOST_MINUTES = 10;

const command: Command = new Command('npm run simulate:campaign --')
  .description('Plays stories of all modes at one commit. The same command continues where it stopped.')
  .requiredOption('--stories <count>', 'the total number of stories', wholeNumber(1, 1e6))
  .requiredOption('--from <seed>', 'the first seed', wholeNumber(1, 2 ** 31))
  .addOption(new Option('--modes <names...>', 'play only these modes').choices(MODES))
  .option('--file <path>', 'where the finished stories are recorded', 'campaign.jsonl')
  .option('--part <count>', 'stop after this many stories; 0 only reports', wholeNumber(0, 1e6))
  .addOption(workersOption())
  .parse();
const { part, workers, ...chosen } = command.opts<{
  stories: number;
  from: number;
  modes?: string[];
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

const { results, left } = await withPool({ workers, mostMinutes: MOST_MINUTES }, (pool) => {
  const players = pool.map(
    (play): Player =>
      async (choice) => {
        const [first] = (await play(choice)).violations;
        return first && `${first.rule}: ${first.message}`;
      },
  );
  return runCampaign({ ...chosen, commit }, players, { most: part ?? chosen.stories, onResult });
}).catch((error: Error) => command.error(`error: ${error.message}`));

for (const line of reportOf(results)) say(line);
say(
  `commit ${commit}: ${left === 0 ? 'complete' : `${left} stories left; run the same command to continue`}`,
);
process.exitCode = failedOf(results).length === 0 ? 0 : 1;
