import { awsRuntime } from '../../lambdas/runtime.js';
import { TASKS } from '../../lambdas/tasks.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { launchCheckEnvironment } from '../../lib/core/deployment.js';
import { isRolloutRunning } from '../../lib/core/rollout.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { seedMissingResources } from '../../lib/local/account/seed-resources.js';
import { parseEmbeddedMetrics } from '../../lib/local/cloudwatch/embedded-metrics.js';
import { deployLocalControlPlane, type LocalControlPlane } from '../../lib/local/deploy-local.js';
import type { LambdaHandler } from '../../lib/local/lambda/invoke-function.js';
import type { LocalCloud } from '../../lib/local/local-cloud.js';
import type { StructuredLog } from '../../lib/ports/outbox.js';

/**
 * Ends leases that a killed process left, and lets its rollouts expect no machine: functions and executions died with
 * it, which on AWS only time tells. For the one process that holds the local cloud's folder.
 */
export const endLeases = async (cloud: LocalCloud, plane: LocalControlPlane): Promise<void> => {
  const { store, wakes } = localRuntime(cloud, plane.functionName('reconcile'), plane.environment, NO_LOG);
  for (const { id, lease, status } of await store.list()) {
    const record = lease === undefined && status.rollout === undefined ? undefined : await store.read(id);
    if (record === undefined) continue;
    const { rollout, fence } = record;
    const change = isRolloutRunning(rollout) ? { rollout: { ...rollout, beatBy: 0 } } : {};
    await store.update(id, { lease: undefined, ...change }, { fence });
    await wakes.send({ group: id });
  }
};

const NO_LOG: StructuredLog = { info: () => {}, warn: () => {}, error: () => {} };

/**
 * A control plane whose functions are the lambdas' own tasks, run by the local cloud. With `onMadeUp`, the cloud gets what
 * documents name before it is looked up, by whichever way they come, and it is told; without, the account stays as it is. `more` is put
 * into the environment of its functions.
 */
export const startControlPlane = (
  cloud: LocalCloud,
  stack: string,
  log: StructuredLog,
  onMadeUp?: (things: readonly string[]) => void,
  plugins: Readonly<Record<string, LambdaHandler>> = {},
  more: LocalControlPlane['environment'] = {},
  instancePlugins: Readonly<Record<string, LambdaHandler>> = {},
): Promise<LocalControlPlane> =>
  deployLocalControlPlane(
    cloud,
    stack,
    (name, principal, environment) => {
      const runtime = localRuntime(
        cloud,
        principal,
        { ...environment, ...launchCheckEnvironment(), ...more },
        log,
      );
      return TASKS[name](onMadeUp === undefined ? runtime : obliging(runtime, cloud, onMadeUp));
    },
    nodeDocuments,
    [],
    plugins,
    instancePlugins,
  );

/** The same runtime, for which the cloud has what documents name. */
export const obliging = (
  runtime: Runtime,
  cloud: LocalCloud,
  onMadeUp: (things: readonly string[]) => void,
): Runtime => ({
  ...runtime,
  pins: {
    ...runtime.pins,
    resolve: async (document) => {
      const things = await seedMissingResources(cloud, document);
      if (things.length > 0) onMadeUp(things);
      return runtime.pins.resolve(document);
    },
  },
});

const localRuntime = (
  cloud: LocalCloud,
  principal: string,
  environment: LocalControlPlane['environment'],
  log: StructuredLog,
): Runtime =>
  awsRuntime(environment, {
    clients: cloud.clients(principal),
    clock: cloud.clock,
    random: cloud.random,
    log,
    writeMetrics: (line) => {
      for (const datum of parseEmbeddedMetrics(line)) cloud.cloudwatch.put(datum);
    },
  });
