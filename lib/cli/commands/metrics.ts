import type { Command } from '../command.js';
import { CommandFailure } from '../failure.js';
import { parsePortOption } from '../options/port-option.js';
import { prometheusText, type ScrapedStack } from '../render/prometheus.js';

const PORT = '9580';
const HOST = '127.0.0.1';

export const metricsCommand: Command = {
  name: 'metrics',
  summary: 'serve Prometheus metrics of the groups of one or more stacks, until stopped',
  flags: [
    { flags: '--port <port>', help: 'where it listens', fallback: PORT },
    { flags: '--host <address>', help: 'the address of this machine that it listens on', fallback: HOST },
    { flags: '--once', help: 'print the metrics instead, such as for a textfile collector' },
  ],
  examples: [
    'holdfast --stack prod-eu,prod-us metrics --host 0.0.0.0',
    'holdfast --stack prod metrics --once > /var/lib/node_exporter/holdfast.prom',
  ],
  run: async (context, given) => {
    const port = parsePortOption(given.text('port') ?? PORT);
    const members = await context.members();
    const read = async (): Promise<string> =>
      prometheusText(
        await Promise.all(
          members.map(async ({ label, target }): Promise<ScrapedStack> => {
            try {
              return { stack: label, groups: (await target.call('Group.List', {})).Groups };
            } catch (error) {
              if (!(error instanceof CommandFailure)) throw error;
              if (!context.quiet) context.io.stderr.write(`${label}: ${error.message}\n`);
              return { stack: label, groups: undefined };
            }
          }),
        ),
      );
    if (given.flag('once')) {
      const text = await read();
      return { text: text.trimEnd(), json: { text }, isDocument: true };
    }
    const { serveMetrics } = context.world;
    if (serveMetrics === undefined) throw new CommandFailure('Missing', 'this build serves no metrics');
    const exitCode = await serveMetrics({
      port,
      host: given.text('host') ?? HOST,
      read,
      io: context.io,
      onServing: (url) => context.emit({ text: `metrics at ${url}`, json: { url } }),
    });
    return { text: '', exitCode };
  },
};
