import type { Command } from '../command.js';
import { RECURSIVE_FLAG } from '../document-paths.js';

export const groupReplayCommand: Command = {
  name: 'replay',
  summary: "show what a file's Scaling would have done on a past load; with --load it needs no target",
  words: [{ name: 'FILE', help: 'a config document or a folder; - is standard input' }],
  flags: [
    {
      flags: '--load <file>',
      help: 'CSV with a minute or a timestamp, then the load, or JSON from CloudWatch or Prometheus; at most 16 MiB and 366 days. Without it, --stack reads two weeks from CloudWatch',
    },
    {
      flags: '--boot <duration>',
      help: 'time from a launch until the instance is in service',
      fallback: '2m',
    },
    {
      flags: '--score-from <minute>',
      help: 'count only from this minute after the first row, to leave out the learning phase',
    },
    {
      flags: '--capacity <load>',
      help: 'the real capacity of one instance, if Track has a lower target; once for each item of Track',
      several: true,
    },
    { flags: '--group <id>', help: 'the group, if several in the file track a load' },
    {
      flags: '--column <name>',
      help: 'name or number of the column or series of load; once for each item of Track',
      several: true,
    },
    {
      flags: '--per <duration>',
      help: 'each value is a sum over this time, as in an export with a period of 5m',
    },
    { flags: '--decimal <mark>', help: 'point or comma, if the numbers allow both' },
    { flags: '--time-zone <zone>', help: 'IANA time zone of timestamps without an offset; UTC unless given' },
    RECURSIVE_FLAG,
  ],
  examples: [
    'holdfast group replay web.yaml --load requests.csv',
    'holdfast group replay web.yaml --load week.csv --boot 5m --score-from 1440',
    'holdfast group replay web.yaml --stack Holdfast',
  ],
  // Loaded only here, as it needs the schemas.
  run: async (context, given) => (await import('../replay/run-replay.js')).runReplay(context, given),
};
