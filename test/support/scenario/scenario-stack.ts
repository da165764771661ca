import { type GroupResource, task } from '../../../lambdas/group-resource.js';
import type { ApiMethod, ApiParams, SpecDocument } from '../../../lib/app/api-types.js';
import { errorFromRpcFailure } from '../../../lib/aws/lambda/group-api-caller.js';
import type { ApiError, World } from '../world.js';

interface Sent {
  readonly spec?: SpecDocument;
  readonly rollsBack?: boolean;
  readonly timeoutSeconds?: number;
  /** The stack's status, if it does not roll back. */
  readonly status?: string;
  /** CloudFormation does not tell when the deployment began. */
  readonly isUndated?: boolean;
  /** The commit is sent as this release's handler sent it, to store that release's data. */
  readonly asRelease?: '0.4.0' | '0.6.0';
  /**
   * CloudFormation stops waiting for this request at this point, and ignores its response. The call returns there, and the handler is
   * suspended until `goOn`.
   */
  readonly cancelled?: 'before it starts' | 'before its commit' | 'in its wait';
}

interface Response {
  readonly Status?: string;
  readonly Reason?: string;
  readonly PhysicalResourceId?: string | undefined;
}

/** The group API, the clock and the stack, as the handler sees them. */
interface Surroundings
  extends Pick<GroupResource, 'clock' | 'isRollingBack' | 'stackStatus' | 'deploymentStart'> {
  /** @throws {ApiError} */
  call(method: string, params: unknown): Promise<unknown>;
}

/** Sends one request of CloudFormation to the real handler, and returns its response, which a later invocation may give. */
export const sendToHandler = async (
  event: object,
  { call, ...surroundings }: Surroundings,
  RequestId: string,
): Promise<Response> => {
  const context = { getRemainingTimeInMillis: () => 900_000, invokedFunctionArn: 'self', awsRequestId: '' };
  let response: Response = {};
  const handle = task({
    ...surroundings,
    api: {
      call: (_, method, params) =>
        call(method, params).catch((failure: ApiError) => {
          throw errorFromRpcFailure(failure);
        }),
    },
    fetch: async (_, { body }) => {
      response = JSON.parse(body);
      return { ok: true, status: 200 };
    },
    goOn: (_, rest): Promise<void> => handle(JSON.parse(JSON.stringify(rest)), context),
  });
  await handle({ ...event, RequestId, ResponseURL: 'unused' }, context);
  return response;
};

/** The physical ID of a resource whose Create was cancelled. */
export const inventedId = (stack: string, logicalId: string): string => `${stack}-${logicalId}-1K7Q2ZP0XW3MB`;

const commitOf = (release: Sent['asRelease'], params: unknown): ApiParams<'Group.CommitGroup'> => {
  const { Stack, ...rest } = Object(params);
  if (release === '0.4.0') return rest;
  return { ...rest, Stack: release === '0.6.0' ? { Version: Stack.Version } : Stack };
};

let requests = 0;

const signal = () => {
  let give = () => {};
  const given = new Promise<void>((resolve) => {
    give = resolve;
  });
  return { give, given };
};

/** A `Group` resource at `STACK/LOGICAL-ID`. The result sends one request of CloudFormation to the real handler, and returns its response. */
export const stackResource = (
  world: World,
  address: string,
  first: SpecDocument,
  more: Readonly<Record<string, string>> = {},
) => {
  const [StackId = '', LogicalResourceId = ''] = address.split('/');
  let response: Response = {};
  let last: { spec: SpecDocument; properties?: object } = { spec: first };
  let stack: Pick<Sent, 'rollsBack' | 'status'> = {};
  let deployedAt = world.now();
  let goOn = async (): Promise<void> => {};
  const send = async (RequestType: 'Create' | 'Update' | 'Delete', sent: Sent = {}) => {
    const { spec = last.spec, timeoutSeconds = 900, cancelled } = sent;
    stack = sent;
    if (RequestType !== 'Delete' && !sent.rollsBack) deployedAt = world.now();
    const properties = {
      ServiceToken: StackId,
      GroupId: spec.ID,
      Properties: JSON.stringify(spec.Properties),
      Wait: 'false',
      TimeoutSeconds: String(timeoutSeconds),
      OnDelete: 'destroy',
      ...more,
    };
    requests += 1;
    const requestId = `stack-${requests}`;
    const event = {
      RequestType,
      StackId,
      LogicalResourceId,
      ResourceProperties:
        RequestType === 'Delete' && !sent.spec ? (last.properties ?? properties) : properties,
      ...(RequestType !== 'Create' && { PhysicalResourceId: response.PhysicalResourceId }),
      ...(RequestType === 'Update' && { OldResourceProperties: last.properties }),
    };
    last = { spec, properties };
    const [reached, resumed] = [signal(), signal()];
    const pass = async (point: Sent['cancelled']) => {
      if (point !== cancelled) return;
      reached.give();
      await resumed.given;
    };
    const surroundings: Surroundings = {
      call: async (method, params) => {
        if (method !== 'Group.CommitGroup') return world.api(method as ApiMethod, params as never);
        await pass('before its commit');
        return world.api(method, commitOf(sent.asRelease, params));
      },
      clock: { now: world.now, sleep: (ms) => pass('in its wait').then(() => world.advance(ms / 1000)) },
      isRollingBack: async () => stack.rollsBack ?? false,
      stackStatus: async () => stack.status,
      deploymentStart: async () => (sent.isUndated ? Promise.reject(new Error('Rate exceeded')) : deployedAt),
    };
    const handled = pass('before it starts').then(() => sendToHandler(event, surroundings, requestId));
    if (cancelled === undefined) {
      response = await handled;
      return response;
    }
    await Promise.race([handled, reached.given]);
    goOn = async () => {
      resumed.give();
      await handled;
    };
    const invented = inventedId(StackId, LogicalResourceId);
    response = { PhysicalResourceId: RequestType === 'Create' ? invented : response.PhysicalResourceId };
    return response;
  };
  return Object.assign(send, { goOn: () => goOn() });
};
