import { availableParallelism } from 'node:os';
import { InvalidArgumentError, Option } from 'commander';

export const say = (line: string): void => void process.stdout.write(`${line}\n`);

export const wholeNumber =
  (least: number, most: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Give a whole number from ${least} to ${most}.`);
  };

export const workersOption = (): Option =>
  new Option('--workers <count>', 'the number of processes')
    .argParser(wholeNumber(1, 256))
    .default(availableParallelism(), 'one for each core');
