/** Documents of groups with data, and the ways in which a user sends them. */

import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { ApiError, World } from '../world.js';
import { PET_ADDRESSES, pets } from './scenario-specs.js';

export type Fields = Readonly<Record<string, Json>>;

export const ID = 'db';
export const OPTIONS = { alone: true, models: true };

export const volume = (Mount: string, Ebs: Fields = {}) => ({ Mount, Ebs: { VolumeSize: 10, ...Ebs } });

export const ETCD_VOLUME = { data: volume('/var/lib/etcd') };

interface Parts {
  readonly names?: readonly string[];
  readonly volumes?: Fields;
  readonly run?: Fields;
  readonly flavor?: Fields;
  readonly properties?: Fields;
}

/** Members of a flavor, by default three. */
export const members = (
  plugin: string,
  { names = PET_ADDRESSES, volumes, ...more }: Parts = {},
): SpecDocument => pets(ID, names, { plugin, instance: volumes ? { Volumes: volumes } : {}, ...more });

export const withKeys = ({ Properties }: SpecDocument, keys: Fields): SpecDocument => ({
  ID,
  Properties: { ...Object(Properties), ...keys },
});

/** Returns the message with which a request fails, or `accepted`. */
export const answerOf = (request: Promise<unknown>): Promise<string> =>
  request.then(
    () => 'accepted',
    (error: ApiError) => `${Object(error.data).name}: ${error.message}`,
  );

export const planAnswer = (world: World, Spec: SpecDocument): Promise<string> =>
  answerOf(world.api('Group.CommitGroup', { Spec, Pretend: true }));

/** Returns the entries of `Abandon` that a refusal prints. */
export const entriesIn = (refusal: string): string[] =>
  JSON.parse(/"Abandon": (\[.*?\])/.exec(refusal)?.[1] ?? '[]');

/** Returns the document with the entries that its plan asks for. */
export const abandoning = async (world: World, spec: SpecDocument): Promise<SpecDocument> => {
  const Abandon = entriesIn(await planAnswer(world, spec));
  return Abandon.length === 0 ? spec : { ...withKeys(spec, { Abandon }), ID: spec.ID };
};

/** Commits a document with the entries that it needs, and waits until its group has converged. Returns what it has committed. */
export const deploy = async (world: World, spec: SpecDocument): Promise<SpecDocument> => {
  const named = await abandoning(world, spec);
  await world.commit(named, { Confirm: true });
  await world.settle(spec.ID, 3_000);
  return named;
};

export const destroy = async (world: World): Promise<void> => {
  await world.api('Group.Destroy', { ID });
  await world.until('the destroy', async () => (await world.record(ID)).watch === 'destroyed');
};

/** The names of the attached volumes. */
export const attachedNames = (world: World): readonly (string | undefined)[] =>
  world.cloud.ec2
    .volumes()
    .filter(({ state }) => state === 'in-use')
    .map(({ tags }) => tags['holdfast.volume'])
    .sort();

/** Returns the result of an upload as text. */
export const uploadAnswer = async (world: World, spec: SpecDocument): Promise<string> => {
  await world.upload('groups/db.json', JSON.stringify(spec));
  await world.advance(20);
  const { outcome, issues = [] } = Object(await world.result('groups/db.json'));
  return [outcome, ...issues].join(': ');
};
