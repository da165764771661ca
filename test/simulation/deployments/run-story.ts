import { isDeepStrictEqual } from 'node:util';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type ShardedStore, shardedStore } from '../../support/sharded-store.js';
import { START, startWorld, type World } from '../../support/world.js';
import { dice } from '../generators/dice.js';
import type { Outcome } from '../simulation.js';
import { Account, TYPES } from './account.js';
import {
  type App,
  groupsOf,
  IMAGES,
  isGuarded,
  type Stateful,
  sizeOf,
  type Web,
  withKv,
  withWeb,
} from './app.js';
import { CommandLine } from './command-line.js';
import { COPY_MINUTES, Incidents, LARGER_GIB, SLOW_COPY_MINUTES } from './incidents.js';
import { rehearse } from './rehearse.js';
import type { Counted, Rule } from './rules.js';
import { Stack, type Surroundings } from './stack.js';
import type { Deployment, Incident, Story } from './stories.js';
import { templatesOf } from './synthesize.js';
import { resourcesOf, type Sight, Witness } from './witness.js';

const isDeployment = (step: Story['steps'][number]): step is Deployment =>
  typeof step === 'object' && 'app' in step;

const lacksProtected = (app: App, inForce: App): boolean =>
  groupsOf(inForce).some((id) => isGuarded(inForce, id) && app[id] === undefined);

/** Plays a story as the user of a CDK app, who follows the manual. */
class User {
  readonly lines: string[] = [];
  readonly witness: Witness;
  readonly #world: World;
  readonly #story: Story;
  readonly #account: Account;
  readonly #stacks = new Map<string, Stack>();
  readonly #cli: CommandLine;
  readonly #store: ShardedStore | undefined;
  readonly #incidents: Incidents;
  /** The app that the stacks have, and the one that was deployed last. */
  #inForce: App | undefined;
  #last: App | undefined;

  constructor(world: World, story: Story, seed: number) {
    this.#world = world;
    this.#story = story;
    this.#account = new Account(world);
    this.#cli = new CommandLine(world, this.#stacks);
    this.witness = new Witness(world, this.#account, this.#cli);
    const { clock, cloud } = world;
    const options = { copyMinutes: COPY_MINUTES, copies: story.copies ?? 2 };
    const isSharded = story.steps.find(isDeployment)?.app.kv?.software === 'shards';
    this.#store = isSharded ? shardedStore({ clock, cloud, models: world.software() }, options) : undefined;
    this.#incidents = new Incidents(world, story.group, this.#store);
    const around: Surroundings = {
      world,
      account: this.#account,
      luck: dice(seededRandom(seed + 1)),
      stacks: this.#stacks,
      say: (line) => this.#say(line),
      during: (stack) => this.witness.reaches(stack),
    };
    for (const name of ['Prod', 'Data']) this.#stacks.set(name, new Stack(name, around));
    this.#account.onRoleLost = (instances) => {
      const isMove = Boolean(this.#last?.web?.isMoved) !== Boolean(this.#inForce?.web?.isMoved);
      const rollsBack = [...this.#stacks.values()].some(({ status }) => /ROLLBACK.*CLEANUP/.test(status));
      this.witness.roleLost(instances, isMove && rollsBack);
    };
    if (story.shutdownSeconds) world.faults.add({ kind: 'slow-shutdown', ms: story.shutdownSeconds * 1000 });
  }

  async play(): Promise<void> {
    for (const step of this.#story.steps) {
      if (typeof step === 'string') await this.#incident(step);
      else if (!isDeployment(step)) await this.#world.advance(step.waitMinutes * 60);
      else if (this.#inForce && lacksProtected(step.app, this.#inForce))
        await this.#deployOlderBranch(step, this.#inForce);
      // The story needs its stacks.
      else if (!(await this.#deploy(step)) && step.isSound && this.#inForce === undefined) return;
      if (this.#inForce) await this.witness.steps(this.#inForce);
    }
    if (this.#last && (await this.#repair(this.#last))) await this.#destroy();
  }

  #say(line: string): void {
    this.lines.push(`${((this.#world.now() - START) / 60_000).toFixed(1).padStart(6)}m ${line}`);
  }

  async #incident(incident: Incident): Promise<void> {
    const refusal = await this.#incidents.play(incident);
    this.#say(refusal ? `${incident}, which is refused: ${refusal}` : incident);
    if (refusal && /remov/.test(incident)) this.witness.breaks('steps', refusal);
  }

  /** `cdk deploy --all`, in the order of the manifest. The trouble hits the last stack that changes. @returns whether it has succeeded. */
  async #deploy(deployment: Deployment): Promise<boolean> {
    const { app, failsAfter, beforeRollback, isSound } = deployment;
    const { witness } = this;
    const from = this.#inForce;
    this.#say(`deploys ${JSON.stringify(deployment)}`);
    this.#last = app;
    this.#account.iamLagMs = from === undefined && isSound ? 0 : (this.#story.iamLagSeconds ?? 0) * 1000;
    const templates = templatesOf(app);
    const changed = [...templates].flatMap(([name, template]) => {
      const stack = this.#stacks.get(name);
      const isSame = JSON.stringify(template) === JSON.stringify(stack?.template);
      return stack === undefined || isSame ? [] : [{ stack, template }];
    });
    const before = await witness.look(app);
    for (const [index, { stack, template }] of changed.entries()) {
      if (stack.status === 'ROLLBACK_FAILED') await stack.destroy();
      const ca = from?.kv?.software === 'etcd' ? await witness.ca() : undefined;
      const { preview } = this.#story;
      const rehearsal = preview === 'rehearsal' && (await rehearse(stack.template, template));
      const plan = (ca || (from && preview === 'diff')) && (await this.#cli.diff(templates, stack.name));
      if (plan) this.#say(`group diff: ${plan}`);
      let failed: Sight = before;
      await stack.deploy(template, {
        failsAfter: index === changed.length - 1 ? failsAfter : undefined,
        beforeRollback: async () => {
          failed = await witness.look(app);
          if (beforeRollback) await this.#incident(beforeRollback);
        },
      });
      await witness.deployed(stack, deployment);
      witness.aliases(template);
      if (rehearsal) witness.rehearsed(rehearsal, stack);
      if (plan && preview === 'diff') witness.membersAfter(before, plan);
      witness.data(this.#store);
      if (ca && plan) await witness.caAfter(ca, plan);
      if (ca && ca !== (await witness.ca())) witness.counted.add('new ca');
      if (from && stack.status === 'UPDATE_ROLLBACK_COMPLETE')
        await witness.rolledBack(stack, {
          from,
          deployment,
          before,
          failed,
          incidents: this.#incidents.played,
        });
      // The control plane is deleted with its stack, and the next has a new table.
      if (stack.name === 'Prod' && stack.status === 'ROLLBACK_COMPLETE') await this.#world.loseTable();
      if (stack.status.includes('ROLLBACK')) return false;
    }
    this.#inForce = app;
    if (from === undefined) await this.#fillStore(app);
    return true;
  }

  /** The user notices the mistake, and goes on with the app that is in force. */
  async #deployOlderBranch(deployment: Deployment, inForce: App): Promise<void> {
    const stacks = [...this.#stacks.values()];
    const [had, before, last] = [resourcesOf(stacks), await this.witness.look(inForce), this.#last];
    await this.#deploy(deployment);
    this.witness.lackedProtected(stacks, had, before);
    this.#last = last;
  }

  async #fillStore(app: App): Promise<void> {
    const store = this.#store;
    const members = app.kv?.members.length;
    if (store) await this.#world.until('the store runs', () => store.live().length === members, 1800);
    store?.fill();
  }

  /** Ends every fault, and deploys the app without its mistakes. @returns whether the groups then run as it declares. */
  async #repair(last: App): Promise<boolean> {
    const { witness } = this;
    if (this.#story.isHasty) await this.#continueRollbacks();
    await this.#incidents.end();
    this.#say('every fault has ended');
    const app = corrected(last, this.#inForce, this.#incidents.played);
    let why: string | undefined;
    // An interface that a cleanup has left keeps its address until its member has moved its shards and has shut down.
    const retrySeconds = this.#incidents.played.has('shards move slowly')
      ? SLOW_COPY_MINUTES * 60 + (this.#story.shutdownSeconds ?? 0)
      : 900;
    for (const attempt of [1, 2]) {
      await this.#continueRollbacks();
      await this.#world.advance(attempt === 1 ? 30 : retrySeconds);
      this.#account.deleteAbandonedInterfaces();
      const from = this.#inForce;
      const wasDown = this.#lacksMember(app);
      if (await this.#deploy({ app })) {
        why = await this.#untilAsDeclared(from, app, wasDown);
        break;
      }
      why = [...this.#stacks.values()].find(({ status }) => status.includes('ROLLBACK'))?.reason ?? '';
      witness.counted.add('second repair');
    }
    witness.data(this.#store);
    if (why === undefined) await witness.repaired();
    else witness.breaks('repair', why);
    return why === undefined;
  }

  #lacksMember(app: App): boolean {
    const { group } = this.#story;
    const declared = app[group];
    const running = this.#world.members(group).filter(({ state }) => state === 'running');
    return (
      this.#incidents.played.has('a member is down') || running.length < (declared ? sizeOf(declared) : 0)
    );
  }

  /** A group that waits has to be as declared at once, unless a member was down before an update that changes none. */
  async #untilAsDeclared(from: App | undefined, app: App, wasDown: boolean): Promise<string | undefined> {
    const [{ group }, { played }] = [this.#story, this.#incidents];
    const isSame = from && isDeepStrictEqual(corrected(from, this.#inForce, played)[group], app[group]);
    const mayLag = app.kv?.waits === false || (isSame && wasDown);
    for (let minutes = mayLag ? 30 : 0; minutes > 0; minutes -= 1)
      if (this.witness.whyNotAsDeclared(app)) await this.#world.advance(60);
    return this.witness.whyNotAsDeclared(app);
  }

  async #continueRollbacks(): Promise<void> {
    for (const stack of this.#stacks.values()) {
      const hasFailed = () => stack.status === 'UPDATE_ROLLBACK_FAILED';
      if (!hasFailed()) continue;
      const roles = [...stack.obsolete().values()].filter(({ type }) => type === TYPES.profile);
      for (let minutes = this.#story.isHasty ? 0 : 20; minutes > 0; minutes -= 1)
        if (roles.some(({ name }) => this.#account.runningWith(name).length > 0))
          await this.#world.advance(60);
      this.witness.hasConsent = true;
      await stack.rollBack();
      if (hasFailed()) {
        this.witness.breaks('stuck', `continue-update-rollback fails: ${stack.reason}`);
        await stack.rollBack(true);
      }
      this.witness.hasConsent = false;
    }
  }

  async #destroy(): Promise<void> {
    const { witness } = this;
    const app = this.#inForce;
    const ca = app?.kv?.software === 'etcd' ? await witness.ca() : undefined;
    const plan = ca && (await this.#cli.run('group destroy kv --pretend'));
    this.#account.deleteAbandonedInterfaces();
    for (const stack of [...this.#stacks.values()].reverse()) {
      if (stack.template === undefined) continue;
      await stack.destroy();
      if (stack.status !== 'DELETE_COMPLETE') return witness.breaks('destroy', stack.reason ?? '');
    }
    if (ca && plan) await witness.caAfter(ca, plan);
    if (app && groupsOf(app).some((id) => this.#world.members(id).length > 0))
      witness.breaks('destroy', 'an instance is left');
    witness.data(undefined);
  }
}

/** A `StatefulGroup` cannot be moved within its stack, and a volume cannot shrink. */
const corrected = (app: App, inForce: App | undefined, incidents: ReadonlySet<Incident>): App => {
  const sound = (group: Stateful | Web | undefined) => ({
    isProtected: false,
    hasWindow: false,
    ...(group?.image === IMAGES.bad && { image: IMAGES.new }),
  });
  const gib = incidents.has('a user enlarges the volumes') ? { gib: LARGER_GIB } : {};
  const kv = { ...sound(app.kv), ...gib, isMoved: inForce?.kv?.isMoved ?? false };
  return { ...withWeb(withKv(app, kv), sound(app.web)), waitMinutes: 40 };
};

export interface Facts {
  readonly broken: readonly Rule[];
  readonly counted: readonly Counted[];
}

export const runStory = async (story: Story, seed: number): Promise<Outcome<Facts>> => {
  // `Account` judges the launches. Judging every other call would take most of the time.
  const world = await startWorld({
    alone: true,
    models: true,
    seed,
    allows: () => true,
    cloud: { pages: 'real' },
  });
  const user = new User(world, story, seed);
  try {
    await user.play();
  } finally {
    await world.stop();
  }
  const { violations, counted } = user.witness;
  const broken = violations.map(({ rule }) => rule as Rule);
  return { violations, lines: user.lines, facts: { broken, counted: [...counted] } };
};
