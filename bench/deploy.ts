import type { GetMetricDataInput } from '@aws-sdk/client-cloudwatch';
import { task as checkHealth } from '../lambdas/check-health.js';
import { task as configUploaded } from '../lambdas/config-uploaded.js';
import { task as groupApi } from '../lambdas/group-api.js';
import { task as instanceChanged } from '../lambdas/instance-changed.js';
import type { LambdaContext } from '../lambdas/once.js';
import { task as reconcile } from '../lambdas/reconcile.js';
import { awsRuntime } from '../lambdas/runtime.js';
import { task as startRollout } from '../lambdas/start-rollout.js';
import { task as sweep } from '../lambdas/sweep.js';
import type { Runtime } from '../lib/app/runtime.js';
import { FUNCTION_SETTINGS, type FunctionName } from '../lib/core/deployment.js';
import { parseEmbeddedMetrics } from '../lib/local/cloudwatch/embedded-metrics.js';
import { deployLocalControlPlane, type LocalControlPlane } from '../lib/local/deploy-local.js';
import type { LocalCloud } from '../lib/local/local-cloud.js';
import type { FlavorRegistry } from '../lib/ports/flavor.js';
import type { GroupStore } from '../lib/ports/group-store.js';
import { type RateProps, templateEnvironment } from './environment.js';
import { tapClient } from './tap-client.js';

const TASKS: Readonly<
  Record<FunctionName, (runtime: Runtime) => (input: unknown, context: LambdaContext) => Promise<unknown>>
> = {
  'group-api': groupApi,
  'config-uploaded': configUploaded,
  'instance-changed': instanceChanged,
  sweep,
  reconcile,
  'check-health': checkHealth,
  'start-rollout': startRollout,
};

/** What the functions leave behind besides their calls. */
export interface Traces {
  logLines: number;
  /** The virtual time that sweeps have taken. */
  sweepMs: number;
  /** The virtual time of all invocations, times their memory. */
  gbSeconds: number;
  /** The metrics that GetMetricData was asked for. */
  metricsRead: number;
  /** Lines in the Embedded Metric Format. */
  readonly metricLines: string[];
  readonly runs: Map<FunctionName, number>;
}

interface Deployment {
  /** A function starts anew when these change. */
  readonly rates: () => RateProps;
  readonly callMs: number | undefined;
  readonly flavors: FlavorRegistry | undefined;
  readonly storeOf: ((name: FunctionName) => GroupStore) | undefined;
}

/** Deploys the control plane with the template's environment, and records what its functions leave behind. */
export const deploy = (
  cloud: LocalCloud,
  stack: string,
  traces: Traces,
  { rates, flavors, storeOf, callMs }: Deployment,
): Promise<LocalControlPlane> => {
  const line = () => {
    traces.logLines += 1;
  };
  const clientsOf = (principal: string) => {
    const clients = cloud.clients(principal);
    if (callMs !== undefined)
      for (const client of [clients.ssm, clients.elb])
        tapClient(client, (_, next) => cloud.clock.sleep(callMs).then(next));
    tapClient(clients.cloudwatch, ({ input }, next) => {
      const { MetricDataQueries = [] } = input as Partial<GetMetricDataInput>;
      traces.metricsRead += MetricDataQueries.filter(({ MetricStat }) => MetricStat).length;
      return next();
    });
    return clients;
  };
  return deployLocalControlPlane(cloud, stack, (name, principal, environment) => {
    const runtimeWith = (props: RateProps) =>
      awsRuntime(
        { ...environment, ...templateEnvironment(name, props) },
        {
          ...(storeOf === undefined ? {} : { store: storeOf(name) }),
          clients: clientsOf(principal),
          clock: cloud.clock,
          random: cloud.random,
          log: { info: line, warn: line, error: line },
          writeMetrics: (written) => {
            traces.metricLines.push(written);
            for (const datum of parseEmbeddedMetrics(written)) cloud.cloudwatch.put(datum);
          },
          ...(flavors === undefined ? {} : { flavors }),
        },
      );
    const start = (props: RateProps) => ({ props, task: TASKS[name](runtimeWith(props)) });
    let running = start(rates());
    return async (input, context) => {
      traces.runs.set(name, (traces.runs.get(name) ?? 0) + 1);
      if (running.props !== rates()) running = start(rates());
      const startedAt = cloud.clock.now();
      const result = await running.task(input, context);
      if (name === 'sweep') traces.sweepMs += cloud.clock.now() - startedAt;
      traces.gbSeconds +=
        ((cloud.clock.now() - startedAt) / 1000) * (FUNCTION_SETTINGS[name].memoryMegabytes / 1024);
      return result;
    };
  });
};
