import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { sourceFiles } from './test/architecture/source-files.js';
import { KIT } from './test/support/kit.js';
import { namedPaths, OPT_IN, refuseOptIn } from './test/support/left-out.js';
import { SETUP_FILES, TEST_ENVIRONMENT } from './test/support/offline.js';
import { shellTests } from './test/support/shell-tests.js';
import { WORKER_FLAGS } from './test/support/worker-flags.js';

const named = namedPaths();
refuseOptIn(named);
// A command that names a path runs every test under it. `test:functions` names folders only to narrow `npm test`.
if (named.length > 0 && process.env.npm_lifecycle_event !== 'test:functions')
  process.env.HOLDFAST_THOROUGH ??= '1';
// This module reads the variable when it loads.
const { atLength, isThorough } = await import('./test/support/thorough.js');

/** `npm test` skips these files, and CI runs them. */
const SLOW = 'test/**/*.slow.test.ts';

/** CI leaves these slow files to `npm run test:slow`. */
const LONG = [
  'test/advice/operator.slow.test.ts',
  'test/app/{api/races,load/replay-pattern}.slow.test.ts',
  'test/ci/parts.slow.test.ts',
  'test/config/any-document.slow.test.ts',
  'test/core/plan/stand-ins/healing.slow.test.ts',
  'test/docs/write-an-instance-plugin.slow.test.ts',
  'test/examples/{aws-timings,encrypt-again,examples}.slow.test.ts',
  'test/infra/cluster/swarm-cluster.slow.test.ts',
  'test/scenario/{cluster-down,cluster-leader,cluster-of-one,cluster-shards,cluster-stale}.slow.test.ts',
  'test/scenario/{destroy-parameters,destroy-voters,flavors-cluster,join,leader-targets,postgres}.slow.test.ts',
  'test/scenario/{certainly-down,dead-pets,down-pets,only-member-release,outage-worst-cases}.slow.test.ts',
  'test/scenario/{encryption,kept-*,late-volumes,restore-upsets,stateful-group,volume-growth}.slow.test.ts',
  'test/scenario/{rebalance,refused-drain,rollback-launches,stack-waits,turns,waived-checks,way-back}.slow.test.ts',
  'test/scenario/{bad-document-cost,crashes,housekeeping,instance-plugin-faults,interleavings*,one-state}.slow.test.ts',
  'test/simulation/**/{every-edit,pairs,reach,regressions,rollbacks}.slow.test.ts',
];

/** CI runs these on the Node of Lambda. The check for unused permissions needs all scenarios in one run. */
const REST = [SLOW, 'test/{scenario,package}/*.test.ts'];

const NEED_LINUX = process.platform === 'linux' ? [] : shellTests(sourceFiles(['test'], /\.ts$/));
if (NEED_LINUX.length > 0)
  console.error(
    `SKIPPED on ${process.platform}: the test files that run the nodes' scripts or other shell scripts need Linux`,
  );

export default defineConfig({
  resolve: { alias: KIT },
  test: {
    include: process.env.HOLDFAST_THOROUGH === 'rest' ? REST : ['test/**/*.test.ts'],
    exclude: [
      ...Object.keys(OPT_IN).map((folder) => `${folder}/**`),
      ...(isThorough ? [] : [SLOW]),
      ...atLength([], LONG),
      ...NEED_LINUX,
    ],
    environment: 'node',
    globalSetup: [
      'test/support/left-out.ts',
      'test/support/policy-coverage.ts',
      'test/support/test-folder.ts',
      'test/support/work-budget.ts',
    ],
    env: TEST_ENVIRONMENT,
    setupFiles: [...SETUP_FILES, 'test/support/record-work.ts', 'test/support/seed-properties.ts'],
    testTimeout: 90_000,
    hookTimeout: 90_000,
    // Modules keep nothing that tests share but caches; loading CDK and the SDK once a worker saves half the time.
    isolate: false,
    execArgv: [...WORKER_FLAGS],
    // Each loads CDK and the SDK, so no more of them than can work at once.
    maxWorkers: Math.max(2, availableParallelism()),
  },
});
