import { specParser } from '../../../lib/config/spec-parser.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { ApiError, startWorld, type World } from '../../support/world.js';
import { UNREACHED } from '../generators/unreached.js';
import type { Example } from './examples.js';
import { groupEdits } from './group-edits.js';
import type { Edit } from './schema-edits.js';
import { lossesBetween, servedData } from './served-data.js';

interface Sweep {
  /** The edits, by how far they got. `passedThrough` ones are accepted, and are not played. */
  readonly counts: Record<'invalid' | 'refused' | 'passedThrough' | 'converged' | 'unconverged', number>;
  readonly violations: readonly string[];
}

const parser = specParser(flavorRegistry());
const CONVERGES_WITHIN_SECONDS = 900;

/** Holdfast hands these keys to EC2 unread, so each rolls the group as another image does. */
const PASSED_THROUGH = UNREACHED.flatMap(({ names }) => names).filter((it) => it.startsWith('Instance.'));
const isPassedThrough = ({ key }: Edit) => PASSED_THROUGH.some((it) => `${key}.`.startsWith(`${it}.`));

const startExample = async ({ before, group }: Example): Promise<World> => {
  const world = await startWorld({ alone: true, models: true, allows: () => true, cloud: { pages: 'real' } });
  for (const spec of [...before, group]) {
    for (const arn of Object(spec.Properties.Instance).Properties.TargetGroupARNs ?? [])
      world.cloud.elb.createTargetGroup({ name: arn.split('/')[1], arn, deregistrationDelaySeconds: 0 });
    await world.commit(spec);
    await world.settle(spec.ID, 3_600);
  }
  return world;
};

const isAccepted = (request: Promise<unknown>): Promise<boolean> =>
  request.then(
    () => true,
    (error: unknown) => (error instanceof ApiError ? false : Promise.reject(error)),
  );

/** Commits as a script with `--yes` does. @returns `undefined` if the commit is refused. */
const playEdit = async (world: World, ID: string, { value: Properties }: Edit) => {
  const had = servedData(world, ID);
  if (had.clusters.length === 0 && [...had.pets.values()].every(({ disks }) => disks.length === 0))
    return undefined;
  if (!(await isAccepted(world.commit({ ID, Properties }, { Confirm: true })))) return undefined;
  await world.advance(5);
  const hasConverged = await world.settle(ID, CONVERGES_WITHIN_SECONDS).then(
    () => true,
    () => false,
  );
  return { hasConverged, losses: lossesBetween(had, servedData(world, ID)) };
};

/**
 * Plays each edit that the converged example accepts. One world serves for successive edits, each of which also takes the last one back.
 * An edit that is refused there, or breaks the law, is played again in a new world.
 */
export const sweepExample = async (example: Example, isChosen = (_: Edit) => true): Promise<Sweep> => {
  const { ID, Properties } = example.group;
  const counts = { invalid: 0, refused: 0, passedThrough: 0, converged: 0, unconverged: 0 };
  const violations: string[] = [];
  let world = await startExample(example);
  const restart = async () => {
    await world.stop();
    world = await startExample(example);
  };
  try {
    const [inPlace, rolling]: [Edit[], Edit[]] = [[], []];
    const original = parser.group(ID, Properties);
    for (const edit of groupEdits(Properties).filter(isChosen)) {
      const parsed = parser.group(ID, edit.value);
      const plan = () =>
        world.api('Group.CommitGroup', { Spec: { ID, Properties: edit.value }, Pretend: true });
      if (!parsed.ok || !original.ok) counts.invalid += 1;
      else if (!(await isAccepted(plan()))) counts.refused += 1;
      else if (isPassedThrough(edit)) counts.passedThrough += 1;
      else (parsed.value.spec.configHash === original.value.spec.configHash ? inPlace : rolling).push(edit);
    }
    let isNew = true;
    for (const edit of [...inPlace, ...rolling]) {
      let played = await playEdit(world, ID, edit);
      if (!isNew && (played === undefined || played.losses.length > 0)) {
        await restart();
        played = await playEdit(world, ID, edit);
      }
      if (played === undefined)
        throw new Error(
          `${edit.key}: ${edit.does}: only its plan is accepted, or the example serves no data`,
        );
      counts[played.hasConverged ? 'converged' : 'unconverged'] += 1;
      if (played.losses.length > 0) violations.push(`${edit.key}: ${edit.does}: ${played.losses[0]}`);
      isNew = !played.hasConverged || played.losses.length > 0;
      if (isNew) await restart();
    }
    return { counts, violations };
  } finally {
    await world.stop();
  }
};
