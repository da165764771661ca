import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prometheusText, type ScrapedStack } from '../../lib/cli/render/prometheus.js';
import { testFolder } from '../support/test-folder.js';
import { blocked, counts, groupLine, state } from './views.js';

/** Debian's package `prometheus`; another one is named by `PROMETHEUS` in the environment. */
const PROMETHEUS = process.env.PROMETHEUS ?? '/usr/bin/prometheus';
const isThere = existsSync(PROMETHEUS);
if (!isThere)
  console.warn(`SKIPPED: Grafana's dashboard was not asked for data, since there is no ${PROMETHEUS}`);

/** A fleet in which every panel has something to tell. */
const FLEET: readonly ScrapedStack[] = [
  {
    stack: 'prod-eu',
    groups: [
      groupLine({
        ID: 'web',
        Declared: 5,
        Instances: 6,
        Healthy: 4,
        UpToDate: 2,
        Converged: false,
        Rollout: 'running',
        State: state('updating', 'progressing'),
        Counts: counts(6, { Healthy: 4, UpToDate: 2 }),
      }),
      groupLine({
        ID: 'db',
        Declared: 3,
        Instances: 3,
        Healthy: 1,
        UpToDate: 3,
        Converged: false,
        Divergence: 2,
        QuorumLost: true,
        State: blocked('db', { name: 'quorum lost', why: 'no majority answers' }),
        Counts: counts(3, { Healthy: 1 }),
      }),
      groupLine({
        ID: 'api',
        Declared: 2,
        Instances: 2,
        Healthy: 2,
        UpToDate: 2,
        Frozen: true,
        BreakerOpen: true,
        Rollout: 'paused',
        State: blocked(
          'api',
          { name: 'breaker open', why: 'too many failures' },
          { name: 'rollout failed', why: 'it is paused' },
        ),
      }),
      groupLine({
        ID: 'old',
        Declared: 1,
        Instances: 1,
        Healthy: 1,
        UpToDate: 1,
        Watch: 'free',
        State: state('unwatched', 'inactive'),
        Converged: false,
        NotObservedSince: '2026-11-22T12:00:00Z',
      }),
    ],
  },
  { stack: 'prod-us', groups: undefined },
];

/** By panel, what each of its queries tells: its legend, or the group, and the value. */
const TOLD = {
  'Control planes that do not answer': [{ '': 1 }],
  'Groups not converged': [{ '': 2 }],
  'Quorums lost': [{ '': 1 }],
  'Breakers open': [{ '': 1 }],
  'Rollouts that need help': [{ '': 1 }],
  'Rollouts under way': [{ '': 1 }],
  Instances: [{ '': 11 }, { '': 12 }, { '': 8 }],
  'Divergence of groups': [{ 'prod-eu/db': 2 }],
  'Instances not up to date': [{ 'prod-eu/web': 4 }],
  'Frozen, or not observed': [{ '': 1 }, { '': 1 }],
};

interface Panel {
  readonly title: string;
  readonly targets: readonly { readonly expr: string }[];
}
const { panels }: { readonly panels: readonly Panel[] } = JSON.parse(
  readFileSync(new URL('../../examples/grafana/dashboard.json', import.meta.url), 'utf8'),
);

const listening = async (text: string) => {
  const server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(text);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
};

describe.skipIf(!isThere)('the Grafana dashboard, against a real Prometheus', () => {
  it('has data in every panel, and says so when there is none at all', async () => {
    const folder = testFolder();
    const metrics = await listening(prometheusText(FLEET));
    const free = await listening('');
    free.server.close();
    const config = {
      global: { scrape_interval: '1s', scrape_timeout: '1s' },
      scrape_configs: [
        { job_name: 'holdfast', static_configs: [{ targets: [`127.0.0.1:${metrics.port}`] }] },
      ],
    };
    // Every JSON document is one in YAML.
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
    const prometheus = spawn(
      PROMETHEUS,
      [
        `--config.file=${join(folder, 'prometheus.yml')}`,
        `--storage.tsdb.path=${join(folder, 'data')}`,
        `--web.listen-address=127.0.0.1:${free.port}`,
        '--log.level=error',
      ],
      { stdio: ['ignore', 'ignore', 'inherit'] },
    );
    const ended = once(prometheus, 'exit');
    const ask = async (expression: string, stack: string) => {
      const query = new URLSearchParams({ query: expression.replaceAll('$stack', stack) });
      const answer = await fetch(`http://127.0.0.1:${free.port}/api/v1/query?${query}`);
      const { data, error } = await answer.json();
      if (error !== undefined) throw new Error(`${expression}: ${error}`);
      return Object.fromEntries(
        data.result.map(({ metric, value }: { metric: Record<string, string>; value: [number, string] }) => [
          metric.group === undefined ? '' : `${metric.stack}/${metric.group}`,
          Number(value[1]),
        ]),
      );
    };
    try {
      await expect
        .poll(() => ask('count(holdfast_up)', '').catch(() => undefined), { timeout: 60_000 })
        .toEqual({ '': 2 });
      const told: Record<string, unknown> = {};
      for (const { title, targets } of panels) {
        told[title] = await Promise.all(targets.map(({ expr }) => ask(expr, '(prod-eu|prod-us)')));
      }
      expect(told).toEqual(TOLD);
      // Nobody serves metrics of this one, so it does not answer.
      expect(await ask(panels[0]?.targets[0]?.expr ?? '', 'gone')).toEqual({ '': 1 });
    } finally {
      prometheus.kill();
      await ended;
      metrics.server.close();
    }
  }, 120_000);
});
