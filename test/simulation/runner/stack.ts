import type { ApiMethod, ApiParams } from '../../../lib/app/api-types.js';
import { type GroupResourceRuntime, startResourceRequest } from '../../../lib/app/group-resource.js';
import type { Json } from '../../../lib/core/base/json.js';
import { specOf } from '../generators/spec-of.js';
import type { StackRequest, Wanted } from '../generators/story.js';
import { witnessStack } from '../witnesses/stack-witness.js';
import type { SimulatedWorld } from './world.js';

/** Sends CloudFormation's Update of a group to the handler's logic. */
export const requestOfStack = (world: SimulatedWorld, request: StackRequest): void => {
  const { plane, group, from, to } = request;
  const propertiesOf = (wanted: Wanted): Json => specOf(plane, group, wanted).Properties;
  const call = async <M extends ApiMethod>(method: M, params: ApiParams<M>) => {
    const response = await world.ask(plane, method, params);
    if (!('error' in response)) return response.result as never;
    throw Object.assign(new Error(response.error.message), { name: response.error.data?.name });
  };
  const resource: GroupResourceRuntime = {
    api: { call },
    clock: world.clock,
    isRollingBack: async () => request.do === 'roll-back-stack',
  };
  const update = {
    type: 'Update',
    requestId: `stack-${world.since()}`,
    address: `stack ${group}`,
    groupId: group,
    physicalId: group,
    properties: propertiesOf(to),
    wait: false,
    onDelete: 'free',
    resource: { now: propertiesOf(to), before: propertiesOf(from) },
  } as const;
  const answered = witnessStack(world, request);
  const send = () =>
    startResourceRequest(resource, update, world.clock.now() + 60_000).then(
      () => 'ok',
      (error: Error) => error.message,
    );
  void world.clock.run(send, 'user').then((answer) => {
    world.note(`< ${request.do}: ${answer}`);
    answered();
  });
};
