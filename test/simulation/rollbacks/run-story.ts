import type { SpecDocument } from '../../../lib/app/api-types.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { ALIAS, age, publishImage } from '../../support/scenario/scenario-images.js';
import { ID } from '../../support/scenario/scenario-rollouts.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import { ApiError, START, startWorld, type World } from '../../support/world.js';
import { type Dice, dice } from '../generators/dice.js';
import type { Outcome } from '../simulation.js';
import type { Step, Story } from './stories.js';
import { nameOf, type Release, runs, Witness } from './witness.js';

const SIZE = 3;
const LARGEST = 6;
const ALARM = 'errors';

/** Each version allows one more member than the last. */
const maxOf = ({ version }: Release): number => SIZE + version;

/** Plays the steps as a user, and tells the witness what each command has asked for. */
class User {
  readonly witness: Witness;
  readonly #world: World;
  readonly #story: Story;
  readonly #luck: Dice;
  #version = 1;
  #max = SIZE + 1;
  /** The `Max` that each release had when it was last in force. */
  readonly #maxes = new Map<Release, number>();
  #template = 0;
  #isSettled = false;
  /** The release that a stack's rollback would restore. */
  #beforeUpdate: Release | undefined;
  /** The older release that a file or stack has just left in a rollback. */
  #left: Release | undefined;

  constructor(world: World, story: Story, seed: number) {
    this.#world = world;
    this.#story = story;
    this.#luck = dice(seededRandom(seed));
    this.witness = new Witness(world, { version: 1, image: publishImage(world) }, SIZE);
  }

  async begin(): Promise<void> {
    this.#world.cloud.cloudwatch.setAlarm(ALARM, 'OK');
    await this.#commit(this.witness.wanted);
    await this.#settle();
  }

  async play(step: Step): Promise<void> {
    const { witness } = this;
    const world = this.#world;
    // The cloud does not show when the last member is verified, so no step is played around that time.
    if (!this.#isSettled && this.#isRolled()) await this.#settle();
    this.#maxes.set(witness.wanted, this.#max);
    switch (step) {
      case 'rollback':
        return this.#rollBack();
      case 'revert':
        return this.#revert();
      case 'plain revert':
        return this.#revertPlainly();
      case 'scale':
        return this.#scale();
      case 'short failure':
      case 'termination':
        return this.#harm(step);
      case 'wait':
        return world.advance(this.#luck.from(10, 120));
      case 'settle':
        return this.#settle();
      default:
        return this.#release(step);
    }
  }

  #fileOf(release: Release, more = {}): SpecDocument {
    const { pinned, pets: hasPets, surges, declinesSnapshots } = this.#story;
    const rest = {
      run: { ImageId: pinned ? release.image : ALIAS },
      flavor: { Tags: { version: `${release.version}` } },
      properties: {
        Updating: {
          OnFailure: 'rollback',
          HealthTimeout: '3m',
          Alarms: [ALARM],
          ...(surges && !hasPets && { MaxSurge: 1, MaxUnavailable: 0 }),
        },
        ...(!pinned && { Refresh: '30d' }),
        ...(declinesSnapshots && { Backup: { Snapshots: false } }),
        ...(!hasPets && { Scaling: { Min: 1, Max: maxOf(release) } }),
        ...more,
      },
    };
    return hasPets ? pets(ID, PET_ADDRESSES, rest) : cattle(ID, SIZE, rest);
  }

  /** @returns the plan. Another `Grace` makes each file a changed one. */
  async #commit(release: Release, confirms = true): Promise<string> {
    this.#template += 1;
    const Spec = this.#fileOf(release, { Repair: { Grace: `${600 + this.#template}s` } });
    if (this.#story.by === 'file') {
      const params = { Specs: [Spec], OnlyChanged: true, Confirm: confirms };
      return (await this.#world.api('Group.CommitGroups', params)).Groups[0]?.Plan ?? '';
    }
    const Stack = { Version: `${this.#template}`, Replaces: `${this.#template - 1}` };
    return (await this.#world.api('Group.CommitGroup', { Spec, Stack })).Plan;
  }

  #isRolled(): boolean {
    return this.#world.members(ID).every((it) => runs(it, this.witness.wanted));
  }

  async #until(holds: () => boolean): Promise<void> {
    for (let waited = 0; waited < 1_500 && !holds() && this.witness.violations.length === 0; waited += 5)
      await this.#world.advance(5);
  }

  async #settle(): Promise<void> {
    const healthy = () => this.#world.members(ID).filter(({ checks }) => checks.instance === 'ok').length;
    await this.#until(() => this.#isRolled() && healthy() >= this.witness.size);
    await this.#world.advance(130);
    this.witness.settled();
    this.#isSettled = true;
  }

  /** `undone`: the release before a stack's update. */
  async #changed(undone?: Release, left?: Release): Promise<void> {
    const isOlder = left !== undefined && left.version < this.witness.wanted.version;
    this.#left = isOlder ? left : undefined;
    this.#beforeUpdate = this.#story.by === 'stack' ? undone : undefined;
    this.#isSettled = false;
    await this.#world.advance(this.#luck.from(2, 20));
  }

  async #release(step: Step): Promise<void> {
    const { witness } = this;
    const world = this.#world;
    const [isBroken, isFile] = [step.startsWith('broken'), step.endsWith('release')];
    if (!isFile && this.#story.pinned) return;
    // A `Refresh` waits until the group has converged.
    if (step.endsWith('refresh') && !this.#isSettled) await this.#settle();
    const before = witness.wanted;
    if (isFile) this.#version += 1;
    const release = {
      version: isFile ? this.#version : before.version,
      image: publishImage(world, isBroken),
    };
    witness.released(release);
    if (isFile) {
      await this.#commit(release);
      this.#max = maxOf(release);
    } else if (step.endsWith('restart')) await world.api('Group.Restart', { ID, Confirm: true });
    else await age(world, ID, 31);
    if (isBroken || !isFile) await this.#until(() => world.members(ID).some((it) => runs(it, release)));
    await this.#changed(isFile && !isBroken ? before : undefined);
    const { target } = witness;
    if (!isBroken || target === undefined) return;
    witness.rolledBack(target, release);
    await this.#scale();
    await this.#settle();
    await this.#checkMax(this.#maxes.get(target));
  }

  async #rollBack(): Promise<void> {
    const { witness } = this;
    const named = this.#beforeUpdate;
    const left = witness.hasWorked(witness.wanted) ? witness.wanted : undefined;
    const target = named ?? (witness.rollback ? undefined : witness.target);
    if (target === undefined) return;
    witness.rolledBack(target);
    const Stack = { Version: `${this.#template - 1}`, Replaces: `${this.#template}`, RollsBack: true };
    if (named) this.#template -= 1;
    const { Plan } = named
      ? await this.#world.api('Group.CommitGroup', { Spec: this.#fileOf(named), Stack })
      : await this.#world.api('Group.Rollback', { ID });
    await this.#checkMax(this.#maxes.get(target), Plan);
    await this.#changed(undefined, named && left);
  }

  async #revert(): Promise<void> {
    const { witness } = this;
    const { cloudwatch } = this.#world.cloud;
    const { wanted } = witness;
    const target = witness.rollback ? this.#left : witness.target;
    // Without a member to replace, no rollout begins, and no alarm is read.
    const replaces = this.#world.members(ID).some(({ tags }) => tags.version !== `${target?.version}`);
    if (target === undefined || target.version === wanted.version || !replaces) return;
    const left = witness.hasWorked(wanted) ? wanted : undefined;
    witness.rolledBack(target);
    cloudwatch.setAlarm(ALARM, 'ALARM');
    const plan = await this.#commit(target, false);
    cloudwatch.setAlarm(ALARM, 'OK');
    await this.#checkMax(maxOf(target), plan);
    await this.#changed(wanted, left);
  }

  /** An ordinary release, so it resolves the alias again, and its `Max` applies. It counts as good only after it has converged itself. */
  async #revertPlainly(): Promise<void> {
    const { witness } = this;
    if (!this.#isSettled) await this.#settle();
    const { target, wanted } = witness;
    if (target === undefined || target.version === wanted.version || maxOf(target) < witness.size) return;
    const release = { ...target, ...(!this.#story.pinned && { image: publishImage(this.#world) }) };
    witness.released(release);
    await this.#commit(release);
    this.#max = maxOf(release);
    await this.#changed(wanted);
  }

  /** The plan names a kept `Max`, and a changed file may not lower it. */
  async #checkMax(restored = 0, plan?: string): Promise<void> {
    const { witness } = this;
    if (restored >= witness.size) {
      this.#max = restored;
      return;
    }
    if (plan !== undefined && !/Keeps .*Scaling\.Max/.test(plan))
      witness.fail('max', `the plan omits Max: ${plan}`);
    const Specs = [this.#fileOf(witness.wanted, { Tags: { team: 'shop' } })];
    const answer = await this.#world
      .api('Group.CommitGroups', { Specs, OnlyChanged: true, Strict: true, Pretend: true })
      .then(JSON.stringify, String);
    if (!/^ApiError.*conflict at .*Scaling\.Max/s.test(answer))
      witness.fail('max', `a file lowers Max: ${answer}`);
  }

  async #scale(): Promise<void> {
    const { witness } = this;
    if (this.#story.pets || witness.size >= Math.min(LARGEST, this.#max)) return;
    witness.size += 1;
    await this.#world.api('Group.SetSize', { ID, Size: witness.size });
    await this.#world.advance(5);
  }

  async #harm(step: Step): Promise<void> {
    const world = this.#world;
    // A new member that fails would fail its rollout.
    const proved = world.members(ID).filter(({ launchedAt }) => world.now() - launchedAt > 150_000);
    if (proved.length === 0) return;
    const { id } = this.#luck.one(proved);
    if (step === 'termination') {
      this.witness.terminatedByUser(id);
      world.others.terminate(id);
      return world.advance(5);
    }
    world.others.impair(id);
    await world.advance(this.#luck.from(30, 100));
    if (world.members(ID).some((it) => it.id === id)) world.others.heal(id);
  }
}

/** Plays a story until its first violation. */
export const runStory = async (story: Story, seed: number): Promise<Outcome> => {
  const world = await startWorld({
    alone: true,
    seed,
    cloud: { timing: { checksMs: 20_000, shuttingDownMs: 5_000 } },
  });
  const lines = [JSON.stringify(story)];
  const say = (text: string) => lines.push(`${Math.round((world.now() - START) / 1000)} s: ${text}`);
  world.cloud.events.onEvent(({ detail }) => {
    const { name, reason } = Object(detail);
    if (reason !== undefined) say(`  ${name ?? ''} ${reason}`);
  });
  const user = new User(world, story, seed);
  const { witness } = user;
  try {
    await user.begin();
    for (const step of [...story.steps, 'settle'] as const) {
      if (witness.violations.length > 0) break;
      say(`${step}, at ${nameOf(witness.wanted)}`);
      await user.play(step);
    }
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    witness.fail('target', `a command is refused: ${error.message}`);
  } finally {
    await world.stop();
  }
  return { violations: witness.violations.slice(0, 1), lines };
};
