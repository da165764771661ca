import type { ApiParams } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { HookName } from '../../../lib/core/member/hooks.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

export const ID = 'web';

export const settled = async (world: World, size: number, Hooks: Json, properties = {}): Promise<string> => {
  await world.commit(cattle(ID, size, { properties: { Hooks, ...properties } }));
  await world.settle(ID);
  return world.members(ID)[0]?.id ?? '';
};

export const ids = (world: World): readonly string[] => world.members(ID).map(({ id }) => id);

export interface Question {
  readonly instance: string;
  readonly hook: HookName;
  readonly token: string;
  readonly deadline: string;
}

/** What was asked on the bus. */
export const questions = (world: World): readonly Question[] =>
  world.events_
    .filter((event) => event['detail-type'] === 'instance.waiting')
    .map(({ detail }) => Object(detail));

export const asked = async (world: World, count = 1): Promise<Question> => {
  await world.until('somebody is asked', () => questions(world).length >= count, 600);
  return questions(world).at(-1) ?? { instance: '', hook: 'BeforeEnd', token: '', deadline: '' };
};

export const replace = (world: World, id: string) =>
  world.api('Group.ReplaceInstances', { ID, Instances: [id] });

export const answer = (
  world: World,
  { instance, token, hook = 'BeforeEnd' }: Pick<Question, 'instance' | 'token'> & Partial<Question>,
  Result: ApiParams<'Group.CompleteHook'>['Result'] = 'done',
) =>
  world.api(
    'Group.CompleteHook',
    { ID, Instance: instance, Hook: hook, Result, Token: token },
    { alias: 'hooks' },
  );

export const told = async (world: World, event: string): Promise<readonly string[]> =>
  (await world.events(ID)).filter((it) => it.event === event).map(({ reason }) => reason);
