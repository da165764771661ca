import type { ApiMethod, ApiParams, ApiResult } from '../../app/api-types.js';
import { describeAllInstances } from '../all-instances.js';
import { CommandFailure, usageError } from '../failure.js';
import type { ControlPlaneClient, LabelledControlPlaneClient } from './target.js';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Presents several control planes as one. Groups are called `STACK/GROUP`, and a request for one goes to its stack. A
 * request without a group goes to all stacks if it only lists. Otherwise it is refused, so that no stack is changed by
 * accident.
 */
export function combineControlPlaneClients(
  members: readonly LabelledControlPlaneClient[],
): ControlPlaneClient {
  const labels = members.map(({ label }) => label).join(', ');

  const ofAll = <M extends ApiMethod>(
    method: M,
    params: ApiParams<M>,
    ask = (target: ControlPlaneClient) => target.call(method, params),
  ): Promise<readonly ApiResult<M>[]> =>
    Promise.all(
      members.map(async ({ label, target }) => {
        try {
          return qualified(await ask(target), label);
        } catch (error) {
          if (!(error instanceof CommandFailure)) throw error;
          throw new CommandFailure(error.code, `${label}: ${error.message}`, {
            exitCode: error.exitCode,
            cause: error,
          });
        }
      }),
    );

  /** Finds the control plane that has a group. The ID needs no stack if only one stack has such a group. */
  const memberOf = async (
    id: string,
  ): Promise<{ readonly member: LabelledControlPlaneClient; readonly own: string }> => {
    const named = members.find(({ label }) => id.startsWith(`${label}/`));
    if (named !== undefined) return { member: named, own: id.slice(named.label.length + 1) };
    const known = (await ofAll('Group.List', {})).flatMap(({ Groups }) => Groups.map(({ ID }) => ID));
    const found = members.filter(({ label }) => known.includes(`${label}/${id}`));
    const [member] = found;
    if (member === undefined) throw new CommandFailure('NotFound', `no group "${id}" in ${labels}`);
    if (found.length > 1)
      throw usageError(
        `"${id}" is in several stacks; give ${found.map(({ label }) => `${label}/${id}`).join(' or ')}`,
      );
    return { member, own: id };
  };

  const call = async (method: ApiMethod, params: Fields): Promise<unknown> => {
    if (typeof params.ID === 'string') {
      const { member, own } = await memberOf(params.ID);
      const shown = ['BasedOn', 'Effects'].flatMap((key) =>
        Object.values(params[key] ?? {}).map((value) => [key, { [own]: value }]),
      );
      const sent = { ...params, ID: own, ...Object.fromEntries(shown) };
      return qualified(await member.target.call(method, sent as never), member.label);
    }
    if (method === 'Group.List')
      return { Groups: (await ofAll('Group.List', {})).flatMap(({ Groups }) => Groups) };
    if (method === 'Instance.DescribeInstances') {
      const paged = (target: ControlPlaneClient) =>
        describeAllInstances((page) => target.call(method, page), params);
      return { Instances: (await ofAll(method, params, paged)).flatMap(({ Instances }) => Instances) };
    }
    if (method === 'Volume.List')
      return { Volumes: (await ofAll('Volume.List', {})).flatMap(({ Volumes }) => Volumes) };
    throw usageError(`"${method}" is for one stack, and --stack names ${labels}; name one`);
  };

  return {
    name: members.map(({ target }) => target.name).join(', '),
    members,
    // Results are cast here for the same reason as in `controlPlaneClientOverRpc`.
    call: async (method, params) => (await call(method, params as Fields)) as never,
    cloud: async () => {
      throw usageError('cloud commands are for the local cloud only; leave out --stack');
    },
    whyReadOnly: async () => {
      const reasons = await Promise.all(members.map(({ target }) => target.whyReadOnly()));
      return reasons.every((reason) => reason !== undefined) ? reasons[0] : undefined;
    },
  };
}

/** Returns a response in which each group's name has its stack as a prefix, as in `prod/web`. */
const qualified = <T>(answer: T, label: string): T => {
  const { ID, Groups, Events } = Object(answer);
  const named = (id: unknown) => (typeof id === 'string' ? `${label}/${id}` : id);
  return {
    ...answer,
    ...(ID === undefined ? {} : { ID: named(ID) }),
    ...(Array.isArray(Groups)
      ? {
          Groups: Groups.map((it) => (typeof it === 'string' ? named(it) : { ...it, ID: named(it.ID) })),
        }
      : {}),
    ...(Array.isArray(Events) ? { Events: Events.map((it) => ({ ...it, Group: named(it.Group) })) } : {}),
  };
};
