import * as z from 'zod';
import { groupId, rolloutId } from '../../core/base/ids.js';
import { EXECUTION_DUE_EVENT, STATE_MACHINE_INPUT_VERSION } from '../../core/deployment.js';

const poolSchema = z.object({
  subnet: z.string().optional(),
  zone: z.string().optional(),
  cidr: z.string().optional(),
  instanceType: z.string().optional(),
  market: z.enum(['on-demand', 'spot']).optional(),
});

const stateSchema = z.enum(['pending', 'running', 'stopping', 'stopped', 'shutting-down', 'terminated']);

/** The schema of a message in the SQS queue that triggers the reconciliation of a group. */
export const wakeMessageSchema = z.strictObject({
  group: z.string().min(1),
  impaired: z.enum(['same', 'changed']).optional(),
  due: z.number().optional(),
  commit: z.string().optional(),
  readsScheduled: z.literal(true).optional(),
  checksLaunch: z.literal(true).optional(),
  happenedAt: z.number().optional(),
  expects: z.strictObject({ instance: z.string(), state: stateSchema }).optional(),
});

/** The input of `reconcile`: queue messages, a rollout step, or an action that another function delegates. */
export const reconcileInputSchema = z.union([
  z.object({ Records: z.array(z.object({ body: z.string() })).min(1) }),
  z.strictObject({
    dryRun: z.strictObject({ request: z.record(z.string(), z.json()), pools: z.array(poolSchema) }),
  }),
  z.strictObject({ step: z.unknown() }),
  z.strictObject({ provision: z.unknown() }),
  z.strictObject({ destroy: z.array(z.string()).min(1) }),
  z.strictObject({ recover: z.unknown() }),
  z.strictObject({ restore: z.unknown() }),
  z.strictObject({ retire: z.unknown() }),
  z.strictObject({ rotate: z.unknown() }),
]);

const eventTime = z.iso.datetime({ offset: true }).transform((text) => Date.parse(text));

const ofExecution = {
  group: z.string().min(1).transform(groupId),
  rollout: z.string().min(1).transform(rolloutId),
  execution: z.int().min(1),
};

/** The schema of a task's version. It is checked, because unknown fields from another release's execution would be dropped silently. */
const version = z.literal(STATE_MACHINE_INPUT_VERSION, {
  error: ({ input }) =>
    `version ${JSON.stringify(input)} is not known to this release, which knows ${STATE_MACHINE_INPUT_VERSION}: deploy the release that the execution was started by`,
});

/** Input of the rolling-update machine's step. */
export const rolloutStepSchema = z.strictObject({ version, ...ofExecution, turn: z.int().min(1) });

/** Input of the health-check machine's task: `startedAt` is when its execution started. */
export const healthCheckTaskSchema = z.strictObject({ version, ...ofExecution, startedAt: eventTime });

/** The event that requests an execution of the rolling-update state machine. */
export const rolloutRequestEventSchema = z.object({
  'detail-type': z.literal(EXECUTION_DUE_EVENT),
  detail: z.strictObject({
    ...ofExecution,
    stack: z.string().min(1),
    name: z.string().regex(/^[A-Za-z0-9_-]{1,80}$/, 'use 1 to 80 letters, digits, "-" and "_"'),
  }),
});

/** The EC2 events that the rules let through (Amazon EC2 User Guide, "Automate Amazon EC2 using EventBridge"). */
export const instanceEventSchema = z.discriminatedUnion('detail-type', [
  z.object({
    'detail-type': z.literal('EC2 Instance State-change Notification'),
    time: eventTime,
    detail: z.object({ 'instance-id': z.string(), state: stateSchema }),
  }),
  z.object({
    'detail-type': z.literal('EC2 Spot Instance Interruption Warning'),
    time: eventTime,
    detail: z.object({ 'instance-id': z.string() }),
  }),
  z.object({
    'detail-type': z.literal('EC2 Instance Rebalance Recommendation'),
    time: eventTime,
    detail: z.object({ 'instance-id': z.string() }),
  }),
]);

/** S3's events on EventBridge (Amazon S3 User Guide, "EventBridge event message structure"). */
export const bucketEventSchema = z.object({
  'detail-type': z.enum(['Object Created', 'Object Deleted']),
  detail: z.object({
    object: z.object({ key: z.string(), 'version-id': z.string().optional(), sequencer: z.string() }),
  }),
});

const callerSchema = z.object({
  Stated: z.string().min(1).max(200).optional(),
  Proof: z
    .object({
      Credential: z.string().max(500),
      Date: z.string().max(50),
      Signature: z.string().max(200),
      Token: z.string().max(20_000).optional(),
    })
    .optional(),
});

/** A JSON-RPC 2.0 request. `caller` is not used for authorization, so a malformed one is ignored. */
export const rpcSchema = z.object({
  jsonrpc: z.literal('2.0'),
  id: z.union([z.string(), z.number(), z.null()]).optional(),
  method: z.string().max(100),
  params: z.unknown().optional(),
  caller: callerSchema.optional().catch(undefined),
});

/** Calls per second, by action. */
export const callRatesSchema = z.record(z.string(), z.number().positive());

/** The function ARNs of flavor plugins, by flavor name. */
export const pluginFunctionsSchema = z.record(z.string(), z.string());

/** The limits that `grantCommit` sets, by team name. */
export const teamsSchema = z.record(
  z.string(),
  z.strictObject({
    groups: z.array(z.string()),
    clusters: z.array(z.string()).optional(),
    profiles: z.array(z.string()),
    snapshots: z.array(z.string()).optional(),
    instancePlugins: z.array(z.string()).optional(),
    folder: z.string().optional(),
  }),
);

/** The control plane's prop `signers`. */
export const signersSchema = z.strictObject({ threshold: z.number(), keys: z.array(z.string()) });

/** The control plane's prop `limits`. */
export const fleetLimitsSchema = z.object({
  instances: z.int().min(0).optional(),
  perGroup: z.int().min(0).optional(),
});
