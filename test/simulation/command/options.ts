import { Command, Option } from 'commander';
import { SIMULATIONS } from '../simulations.js';
import { wholeNumber, workersOption } from './terminal.js';

export interface Options {
  /** The simulations that flags have chosen. */
  readonly modes: readonly string[];
  readonly patterns: readonly string[];
  readonly seeds?: number;
  readonly from?: number;
  readonly every: number;
  readonly shrink: boolean;
  readonly workers: number;
  readonly seed?: number;
  readonly story?: string;
  readonly steps?: readonly number[];
  readonly trace?: boolean;
  readonly json?: boolean;
  readonly mutant?: string;
  readonly mutants?: boolean;
  readonly onlyMutants?: boolean;
  readonly search?: boolean;
}

const seed = wholeNumber(0, Number.MAX_SAFE_INTEGER);
const indices = (text: string) => (text === '' ? [] : text.split(',').map(wholeNumber(0, 1e6)));

export const parseOptions = (args: readonly string[]): Options => {
  const command = new Command('npm run simulate --')
    .description('Plays stories, and checks each against the rules of witnesses/violation.ts.')
    .argument('[patterns...]', 'play the named stories that match one of these regular expressions')
    .optionsGroup('Many stories:')
    .option('--seeds <count>', 'the number of random stories', wholeNumber(0, 1e6))
    .option('--from <seed>', 'the first seed (default: 1)', seed)
    .option('--every <count>', 'play one in this many named stories', wholeNumber(1, 1e6), 1)
    .option('--no-shrink', 'do not reduce failed stories')
    .addOption(workersOption())
    .optionsGroup('One story:')
    .option('--seed <seed>', 'its seed', seed)
    .option('--story <name>', 'its name')
    .option('--steps <indices>', 'play only these steps, such as 0,3,7', indices)
    .option('--trace', 'print what happened')
    .option('--json', 'print the story instead of playing it')
    .option('--mutant <name>', "play it against this mutant; by default the mutant's own story")
    .optionsGroup('Mutants:')
    .option('--mutants', 'run the mutants after the stories')
    .option(
      '--only-mutants',
      'run only mutants, by default of all simulations; patterns are parts of their names',
    )
    .option('--search', 'find and store a story for each mutant that is not noticed')
    .optionsGroup('Simulations:')
    .addHelpText('after', '\nSee also: npm run simulate:campaign -- --help');
  const flags = Object.entries(SIMULATIONS).map(([mode, { about }]) => new Option(`--${mode}`, about));
  for (const flag of flags) command.addOption(flag);
  command.parse(args, { from: 'user' });
  const modes = flags.filter((it) => command.getOptionValue(it.attributeName())).map((it) => it.name());
  return { ...command.opts<Options>(), modes, patterns: command.args };
};
