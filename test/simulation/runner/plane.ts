import { awsRuntime } from '../../../lambdas/runtime.js';
import { TASKS } from '../../../lambdas/tasks.js';
import { describeStoredGroup } from '../../../lib/app/api/describe.js';
import { listGroups, listRevisionHistory } from '../../../lib/app/api/reads.js';
import type { GroupView, RevisionView } from '../../../lib/app/api-types.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import { type AttentionItem, attentionItemsOf } from '../../../lib/app/views/attention.js';
import {
  ENVIRONMENT_VARIABLES,
  launchCheckEnvironment,
  STATE_MACHINES,
} from '../../../lib/core/deployment.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { nodeDocuments } from '../../../lib/flavors/index.js';
import {
  deployLocalControlPlane,
  type LocalControlPlane,
  substitutedDefinition,
} from '../../../lib/local/deploy-local.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import type { TimerClock } from '../../../lib/ports/clock.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { MetricReader } from '../../../lib/ports/metric-reader.js';
import type { QueueDepthReader } from '../../../lib/ports/queues.js';
import type { SpecParser } from '../../../lib/ports/spec-parser.js';
import { type MemoryTable, memoryGroupStore, memoryTable } from '../../support/memory-store.js';
import { PREVIOUS_HEALTH_CHECK, PREVIOUS_ROLLING_UPDATE } from '../../support/previous-release.js';
import type { PlaneName } from '../generators/story.js';
import type { AlarmLaw } from '../laws/alarms.js';
import type { HealthAnswers } from '../witnesses/health-answers.js';

/** The name of each control plane, by its name in stories. */
export const STACKS: Readonly<Record<PlaneName, string>> = { one: 'holdfast-a', two: 'holdfast-b' };

const PREVIOUS = { 'health-check': PREVIOUS_HEALTH_CHECK, 'rolling-update': PREVIOUS_ROLLING_UPDATE };

/** One of the two control planes, its table in memory. */
export interface Plane extends LocalControlPlane {
  readonly name: PlaneName;
  readonly stack: string;
  readonly table: MemoryTable;
  /** The table without faults and witnesses. */
  readonly store: GroupStore;
  readonly health: HealthAnswers;
  /** The version of items that its code writes and understands. */
  release: 1 | 2;
  /** The newest release that it has run. An older one may not understand its items. */
  newestRelease: 1 | 2;
  /** What the group API would answer now. No fault strikes these calls, and they leave no trace in the story. */
  describe(group: string): Promise<GroupView>;
  status(): Promise<readonly AttentionItem[]>;
  history(group: string): Promise<readonly RevisionView[]>;
  /** Makes all functions start cold. */
  forget(): void;
  deployMachines(previous: boolean): void;
}

export interface PlaneOptions {
  readonly cloud: LocalCloud;
  readonly name: PlaneName;
  /** The clock of the functions, which differs between sandboxes. */
  readonly clock: TimerClock;
  /** Adds faults and witnesses to a function's calls on its table. */
  readonly around: (table: MemoryTable, store: GroupStore) => GroupStore;
  /** Observes the loads that the functions read. */
  readonly aroundQueues: (queues: QueueDepthReader) => QueueDepthReader;
  readonly aroundMetrics: (reader: MetricReader) => MetricReader;
  readonly health: HealthAnswers;
  readonly checksLaunches: boolean;
  readonly needsSignatures: boolean;
  readonly alarms?: AlarmLaw;
  readonly onPlan?: Runtime['onPlan'];
  readonly onLog: (line: string) => void;
}

/** As in the template, `reconcile` knows no teams. */
const TEAMS = { shop: { groups: ['shop'], profiles: ['app-2'] } };

/** A made-up public key, whose private key signs nothing. */
const SIGNERS = { threshold: 1, keys: [`ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'B'.repeat(43)} nobody`] };

/** Parses each revision once for all functions of a control plane, however often they crash. The hash covers the whole stored spec. */
const sharedRevisions = (): ((parser: SpecParser) => SpecParser) => {
  const parsed = new Map<string, Revision>();
  return (parser) => ({
    ...parser,
    revision: (stored, specHash, number) => {
      const key = `${specHash} ${number}`;
      const revision = parsed.get(key) ?? parser.revision(stored, specHash, number);
      parsed.set(key, revision);
      return revision;
    },
  });
};

/** Deploys a control plane whose functions keep their groups in memory. */
export const deployPlane = async ({
  cloud,
  name,
  clock,
  around,
  aroundQueues,
  aroundMetrics,
  health,
  checksLaunches,
  needsSignatures,
  onLog,
  alarms,
  onPlan,
}: PlaneOptions): Promise<Plane> => {
  const stack = STACKS[name];
  const named = (what: string): string => `${stack}-${what}`;
  const table = memoryTable();
  const warm = new Map<string, ReturnType<(typeof TASKS)[keyof typeof TASKS]>>();
  const log =
    (level: string) =>
    (message: string, fields: object = {}) =>
      onLog(`${level} ${message} ${JSON.stringify(fields)}`);
  const checks = checksLaunches ? launchCheckEnvironment() : {};
  const sharing = sharedRevisions();
  const deployed = await deployLocalControlPlane(
    cloud,
    stack,
    (of, _principal, environment) => {
      const start = () => {
        const store = memoryGroupStore({ table, schemaVersion: plane.release });
        const runtime = awsRuntime(
          {
            ...environment,
            ...checks,
            ...(needsSignatures ? { [ENVIRONMENT_VARIABLES.signers]: JSON.stringify(SIGNERS) } : {}),
            ...(of === 'group-api' ? { [ENVIRONMENT_VARIABLES.teams]: JSON.stringify(TEAMS) } : {}),
          },
          {
            // All functions share the same clients, because a run creates thousands of worlds.
            clients: cloud.clients(`${stack}-function`),
            clock,
            random: cloud.random,
            log: { info: log('info'), warn: log('warn'), error: log('error') },
            store: around(table, store),
            writeMetrics: () => {},
          },
        );
        return TASKS[of]({
          ...runtime,
          ...health.watch(runtime),
          onPlan,
          metrics: { publish: (metrics) => alarms?.onMetrics(metrics) },
          parser: sharing(runtime.parser),
          queues: aroundQueues(runtime.queues),
          metricReader: aroundMetrics(runtime.metricReader),
        });
      };
      return async (event, context) => {
        const task = warm.get(of) ?? start();
        warm.set(of, task);
        try {
          const run = async () => task(event, context);
          return await (alarms && of === 'config-uploaded'
            ? alarms.onUpload(Object(event).detail.object.key, run)
            : run());
        } finally {
          // The process has died, so the next invocation starts cold.
          if (currentInvocation()?.killed !== undefined) warm.delete(of);
        }
      };
    },
    nodeDocuments,
    Object.keys(TEAMS),
  );
  const store = memoryGroupStore({ table, schemaVersion: 2 });
  const reader = awsRuntime(deployed.environment, {
    clients: cloud.clients(`${stack}-function`),
    clock: cloud.clock,
    random: seededRandom(0),
    log: { info: () => {}, warn: () => {}, error: () => {} },
    writeMetrics: () => {},
    store,
  });
  const plane: Plane = {
    ...deployed,
    name,
    stack,
    table,
    store,
    health,
    release: 1,
    newestRelease: 1,
    describe: (ID) => describeStoredGroup({ ...reader, parser: sharing(reader.parser) }, { ID }),
    status: async () => {
      const { Groups, Fleet } = await listGroups(reader, {});
      return attentionItemsOf(Groups, [], Fleet);
    },
    history: async (ID) => (await listRevisionHistory(reader, { ID })).Revisions,
    forget: () => warm.clear(),
    deployMachines: (previous) => {
      for (const machine of STATE_MACHINES) {
        const physical = named(machine);
        const definition = substitutedDefinition(machine, named, previous ? PREVIOUS[machine] : undefined);
        cloud.states.putStateMachine({ name: physical, role: physical, definition });
      }
    },
  };
  return plane;
};
