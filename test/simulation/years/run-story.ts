import type { Instant } from '../../../lib/core/base/ids.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { holdfast } from '../../advice/command-line.js';
import { DAY_MS, jumpTo } from '../../support/scenario/scenario-jumps.js';
import { raisedAlarms } from '../../support/scenario/scenario-topics.js';
import { START, startWorld, type World } from '../../support/world.js';
import { Account } from '../deployments/account.js';
import { Stack, type Trouble } from '../deployments/stack.js';
import { type Dice, dice } from '../generators/dice.js';
import { type Outcome, outcomeOf } from '../simulation.js';
import {
  ALIASES,
  IN_STACK,
  NEGLECTED,
  productionTemplates,
  REFRESH_DAYS,
  type Release,
  SIZES,
  STATEFUL,
} from './app.js';
import { Pipeline } from './images.js';
import { type Month, monthsOf } from './months.js';
import { check, Violation } from './rules.js';
import { imageOf, serving, Witness } from './witness.js';

const MONTH_DAYS = 30.44;
const GROUPS = [...IN_STACK, ...Object.keys(NEGLECTED)];
/** The timers of the clusters ring for each backup, and those of a failing refresh each hour. So only these are kept as appointments. */
const TIMED = ['jenkins', 'web'];

const berlinTime = (at: Instant): string =>
  new Date(at).toLocaleString('en-GB', {
    timeZone: 'Europe/Berlin',
    weekday: 'short',
    hour: '2-digit',
    minute: '2-digit',
  });

/** Plays a user who deploys a few times a year, and otherwise acts only on a message. */
class User {
  readonly lines: string[] = [];
  readonly #world: World;
  readonly #luck: Dice;
  readonly #stack: Stack;
  readonly #templateOf = productionTemplates();
  readonly #pipelines: { readonly main: Pipeline; readonly api: Pipeline };
  /** DynamoDB typically deletes an expired item within two days (API Reference, UpdateTimeToLive). */
  readonly #ttlLagMs: number;
  #release: Release = { tag: 0, script: 0, type: 't3.small' };
  #witness: Witness | undefined;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#luck = dice(seededRandom(seed));
    this.#ttlLagMs = (seed % 2) * 2 * DAY_MS;
    this.#pipelines = {
      main: new Pipeline(world, ALIASES.main, 'ami-0e'),
      api: new Pipeline(world, ALIASES.api, 'ami-0f'),
    };
    const stacks = new Map<string, Stack>();
    const around = { world, account: new Account(world), luck: this.#luck, stacks };
    this.#stack = new Stack('Prod', { ...around, say: () => {}, during: async () => {} });
    stacks.set('Prod', this.#stack);
  }

  async play(years: number): Promise<void> {
    const world = this.#world;
    const months = monthsOf(this.#luck, years);
    await this.#deploy(this.#release, 'CREATE_COMPLETE');
    for (const spec of Object.values(NEGLECTED)) await world.commit(spec);
    await this.#untilCalm();
    const witness = new Witness(world, this.#pipelines);
    this.#witness = witness;
    const start = world.now();
    for (const [index, month] of months.entries()) {
      const liveTo = (day: number) =>
        this.#liveUntil(start + (index * MONTH_DAYS + day) * DAY_MS + this.#luck.from(0, 1439) * 60_000);
      await liveTo(this.#luck.from(1, 8));
      const lost = await this.#publish(month, witness);
      await liveTo(this.#luck.from(10, 25));
      await this.#act(month);
      await liveTo(29);
      const missed = month.mayMissRefresh.map((id) => `group ${id} has missed a refresh`);
      this.#say(`month ${index + 1}: ${await witness.monthEnd([...missed, ...lost])}`);
    }
  }

  #say(line: string): void {
    this.lines.push(`${new Date(this.#world.now()).toISOString().slice(0, 16)} ${line}`);
  }

  /** The pipelines run. They spare the images of groups with `Refresh`, and forget `web`. @returns the messages that this may cause. */
  async #publish({ apiImage }: Month, witness: Witness): Promise<readonly string[]> {
    const [world, { main, api }] = [this.#world, this.#pipelines];
    main.publish();
    api.publish(apiImage);
    if (apiImage !== 'good') this.#say(`the image of api is ${apiImage}`);
    main.prune([...STATEFUL, 'shop'].map((id) => imageOf(world, id)).concat(await this.#imagesOfStaging()));
    if (!main.isDeregistered(imageOf(world, 'web'))) return [];
    this.#say('the image of web is deregistered');
    const since = world.now();
    await world.advance(70 * 60);
    witness.cannotReplace('web', since);
    await this.#run('group restart web --yes');
    return ['group web cannot replace its instances'];
  }

  /** At size 0, no instance shows it. */
  async #imagesOfStaging(): Promise<readonly string[]> {
    const { lookedUp } = await this.#world.record('staging');
    return Object.values(lookedUp?.found ?? {});
  }

  async #act({ staging, failingHost, deployment, rollback }: Month): Promise<void> {
    const world = this.#world;
    if (staging === 'destroyed') await this.#run('group destroy staging --yes');
    if (staging === 'empty') await this.#run('group scale staging 0 --yes');
    if (staging === 'back') {
      this.#say('commits staging again');
      await world.commit(NEGLECTED.staging);
      await this.#untilCalm();
    }
    if (failingHost) await this.#failHost(failingHost);
    if (rollback) {
      const before = this.#pipelines.main.ageOf(imageOf(world, rollback));
      await this.#run(`group rollback ${rollback} --yes`);
      const after = this.#pipelines.main.ageOf(imageOf(world, rollback));
      check(
        'commands',
        before < after && after <= before + 2,
        `the rollback went ${after - before} images back`,
      );
    }
    if (deployment === 'cancelled') await this.#cancelDeployment();
    else if (deployment) await this.#deployRelease(deployment);
  }

  async #failHost(group: keyof typeof SIZES): Promise<void> {
    const world = this.#world;
    const { id } = this.#luck.one(world.members(group));
    this.#say(`a host of ${group} fails`);
    world.others.impair(id, 'system');
    world.software().kill(id);
    const isRepaired = () =>
      !world.members(group).some((it) => it.id === id) && serving(world, group) === SIZES[group];
    for (let minutes = 0; !isRepaired(); minutes += 1) {
      check('service', minutes < 30, `${group} was not repaired`);
      await world.advance(60);
    }
    await this.#untilCalm();
  }

  async #deployRelease(change: 'tags' | 'script'): Promise<void> {
    const members = () => STATEFUL.flatMap((id) => this.#world.members(id).map((it) => it.id)).join();
    const [before, { tag, script, type }] = [members(), this.#release];
    this.#release = { tag: tag + 1, script: script + Number(change === 'script'), type };
    await this.#deploy(this.#release, 'UPDATE_COMPLETE');
    await this.#untilCalm();
    check('commands', members() === before, 'a change of tags has replaced members');
  }

  async #cancelDeployment(): Promise<void> {
    const world = this.#world;
    const shapes = () =>
      IN_STACK.flatMap((id) => world.members(id).map((it) => `${it.imageId} ${it.instanceType}`)).join();
    const before = shapes();
    await this.#deploy({ ...this.#release, type: 't3.medium' }, 'UPDATE_ROLLBACK_COMPLETE', {
      failsAfter: 240,
    });
    await this.#untilCalm();
    check('commands', shapes() === before, `a cancelled deployment left ${shapes()}, and found ${before}`);
  }

  async #deploy(release: Release, expected: string, trouble?: Trouble): Promise<void> {
    this.#say(`deploys ${JSON.stringify({ ...release, ...trouble })}`);
    await this.#stack.deploy(this.#templateOf(release), trouble);
    const { status, reason } = this.#stack;
    check('commands', status === expected, `the deployment ended as ${status}: ${reason}`);
  }

  async #run(line: string): Promise<void> {
    this.#say(`holdfast ${line}`);
    const { exitCode, out, err } = await holdfast(this.#world, line);
    check('commands', exitCode === 0, `${line}: ${out}${err}`);
    await this.#untilCalm();
  }

  /** Jumps from one refresh or timer to the next. */
  async #liveUntil(end: Instant): Promise<void> {
    const world = this.#world;
    while (world.now() < end) {
      const records = await Promise.all(GROUPS.map(world.record));
      const due = records.map(({ id, lookAgainAt, lookedUp }) =>
        TIMED.includes(id) ? lookAgainAt : (lookedUp?.at ?? 0) + REFRESH_DAYS * DAY_MS,
      );
      const next = Math.min(end, ...due.filter((it) => it > world.now()));
      const [before] = world.members('jenkins');
      await jumpTo(world, Math.max(world.now(), next - 30_000), this.#ttlLagMs);
      world.seen.length = 0;
      await this.#untilCalm();
      const [after] = world.members('jenkins');
      const time = berlinTime(after?.launchedAt ?? world.now());
      check(
        'images',
        before?.id === after?.id || /^Sun 0[2-5]:/.test(time),
        `jenkins was replaced at ${time}`,
      );
    }
  }

  /** Runs by the minute until nothing has been under way for three minutes. */
  async #untilCalm(): Promise<void> {
    const world = this.#world;
    for (let minutes = 0, calm = 0; calm < 3; minutes += 1) {
      await world.advance(60);
      this.#witness?.minute();
      const records = await Promise.all(GROUPS.map(world.record));
      const busy = records.flatMap(({ id, watch, status, orders, backup }) =>
        watch === 'destroyed' || (status.converged && orders.length === 0 && !backup?.running) ? [] : id,
      );
      const open = [...busy, ...raisedAlarms(world)];
      check('calm', minutes < 120, `${open.join(', ')} after two hours`);
      calm = open.length === 0 ? calm + 1 : 0;
    }
  }
}

export const runStory = async (years: number, seed: number): Promise<Outcome<never>> => {
  // `Account` judges the launches.
  const allows = ({ operation }: { readonly operation: string }) => operation === 'RunInstances';
  const world = await startWorld({ alone: true, models: true, seed, allows, cloud: { pages: 'real' } });
  const user = new User(world, seed);
  try {
    await user.play(years);
    return outcomeOf(user);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const { rule, message } = error;
    return outcomeOf({ lines: user.lines, violation: { rule, message, at: world.now() - START } });
  } finally {
    await world.stop();
  }
};
