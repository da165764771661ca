import { awsRuntime } from '../../lambdas/runtime.js';
import { API_HANDLERS } from '../../lib/app/api/methods.js';
import type { ApiMethod, ApiParams, ApiResult } from '../../lib/app/api-types.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import type { LocalPlane } from './local-plane.js';
import { type MemoryTable, memoryGroupStore } from './memory-store.js';

const nothing = () => {};

/** A runtime over a table that calls no AWS service and starts no pass, for tests that run thousands of commands. */
export const directRuntime = ({ cloud, clock }: LocalPlane, table: MemoryTable): Runtime => {
  const names = (['stack', 'table', 'bucket', 'wakeQueue', 'topic', 'secretsKey'] as const).map((name) => [
    ENVIRONMENT_VARIABLES[name],
    'holdfast',
  ]);
  const runtime = awsRuntime(Object.fromEntries(names), {
    clients: cloud.clients('user'),
    clock,
    random: cloud.random,
    log: { info: nothing, warn: nothing, error: nothing },
    store: memoryGroupStore({ table }),
    writeMetrics: nothing,
  });
  const none = async () => [];
  return {
    ...runtime,
    instances: { ...runtime.instances, candidates: none, byIds: none },
    volumes: { ...runtime.volumes, kept: none },
    pins: { ...runtime.pins, resolve: async () => ({ images: {}, subnets: [] }) },
    functions: { call: none },
    bus: { publish: none },
    wakes: { ...runtime.wakes, send: async () => {}, sendAll: async () => {} },
  };
};

export const call = async <M extends ApiMethod>(
  runtime: Runtime,
  method: M,
  params: ApiParams<M>,
): Promise<ApiResult<M>> => API_HANDLERS[method](runtime, params);

/** Copies the table's maps. The stored values are frozen, so the copies can share them. */
export const copyOf = (table: MemoryTable): MemoryTable => {
  const copy = (value: unknown): unknown =>
    value instanceof Map ? new Map([...value].map(([key, inner]) => [key, copy(inner)])) : value;
  return Object.fromEntries(Object.entries(table).map(([name, value]) => [name, copy(value)])) as never;
};
