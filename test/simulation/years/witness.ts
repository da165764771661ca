import { isDeepStrictEqual } from 'node:util';
import type { Instant } from '../../../lib/core/base/ids.js';
import { holdfast } from '../../advice/command-line.js';
import { DAY_MS } from '../../support/scenario/scenario-jumps.js';
import { tableOf } from '../../support/scenario/scenario-table.js';
import { raisedAlarms } from '../../support/scenario/scenario-topics.js';
import type { World } from '../../support/world.js';
import { CLUSTERS, IN_STACK, SIZES, SNAPSHOTS, STATEFUL } from './app.js';
import type { Pipeline } from './images.js';
import { check } from './rules.js';

const HOUR_MS = 3_600_000;
const LARGEST_ITEM_BYTES = 30_000;
/** A rollback and a cancelled deployment each skip an image, and a refresh can come just before the next. */
const OLDEST_IMAGE = 3;
/** How long a group may keep a superseded image without a message: its `Refresh`, and for `shop` also `Healthy` and 60 days. */
const PATIENCE_DAYS = { api: 31, shop: 94 };
/** Two refreshes, because the first may find no other image than the last. */
const REMINDER_DAYS = 62;

export const imageOf = (world: World, id: string): string =>
  [...new Set(world.members(id).map(({ imageId }) => imageId))].join('+');

export const serving = (world: World, id: string): number =>
  world.members(id).filter((it) => it.state === 'running' && world.software().serves(it.id)).length;

/** Judges by the cloud, the modelled software, the alarm topic and `status`. It reads the table only for sizes and backups. */
export class Witness {
  readonly #world: World;
  readonly #pipelines: { readonly main: Pipeline; readonly api: Pipeline };
  readonly #founded: readonly unknown[];
  readonly #volumes: readonly string[];
  readonly #messages: { readonly at: Instant; readonly message: string }[] = [];
  #judged = 0;
  #firstCalls: number | undefined;

  constructor(world: World, pipelines: { readonly main: Pipeline; readonly api: Pipeline }) {
    [this.#world, this.#pipelines] = [world, pipelines];
    this.#founded = this.#clusters();
    this.#volumes = this.#attachedVolumes();
    check('data', this.#volumes.length === 7, `${this.#volumes.length} of 7 volumes are attached`);
    world.cloud.topics.onPublish((it) => {
      // A jump of the clock makes all backups late together.
      const isOfJump = it.message.includes('BackupsLate');
      if (it.subject === undefined && !it.topic.includes('chat') && !isOfJump) this.#messages.push(it);
    });
  }

  /** Runs each minute while work is under way. */
  minute(): void {
    for (const id of [...CLUSTERS, 'web'])
      check('service', serving(this.#world, id) >= 2, `${id} has fewer than two serving members`);
  }

  cannotReplace(id: string, since: Instant): void {
    const isSent = this.#hasSent(`group ${id} cannot replace its instances`, since);
    check('silent repair', isSent, `the image of ${id} is deregistered, and no message says so`);
  }

  /** `expected` has the messages for which the month has given a reason. @returns the month's line of the trace. */
  async monthEnd(expected: readonly string[]): Promise<string> {
    const world = this.#world;
    world.seen.length = 0;
    await world.advance(600);
    const calls = world.seen.filter(({ principal }) => principal.endsWith('sweep')).length / 10;
    this.#firstCalls ??= calls;
    check(
      'growth',
      calls <= 1.2 * this.#firstCalls,
      `a sweep makes ${calls} calls, and made ${this.#firstCalls}`,
    );
    const bytes = Math.max(
      ...(await tableOf(world).items()).flatMap((it) => (it.sk === 'GROUP' ? JSON.stringify(it).length : [])),
    );
    check('growth', 0 < bytes && bytes < LARGEST_ITEM_BYTES, `a group's item has ${bytes} bytes`);
    await this.#checkStack();
    this.#checkSnapshots();
    this.#checkRefreshes();
    const sent = this.#messages.slice(this.#judged).map(({ message }) => message);
    this.#judged = this.#messages.length;
    const needless = sent.find((message) => !expected.some((it) => message.includes(it)));
    check('needless', needless === undefined, `the topic got "${needless}"`);
    await this.#checkCalm(expected);
    const images = [...IN_STACK, 'shop', 'api'].map((id) => `${id} ${imageOf(world, id)}`).join(', ');
    return [`${images}; ${calls} calls a sweep; items of up to ${bytes} bytes`, ...sent].join('\n    ');
  }

  async #checkStack(): Promise<void> {
    const world = this.#world;
    for (const id of IN_STACK)
      check('service', serving(world, id) === SIZES[id], `${id} has ${serving(world, id)} serving members`);
    const clusters = this.#clusters();
    check('data', isDeepStrictEqual(clusters, this.#founded), `the clusters are ${JSON.stringify(clusters)}`);
    check('data', isDeepStrictEqual(this.#attachedVolumes(), this.#volumes), 'other volumes are attached');
    for (const id of CLUSTERS) {
      const at = (await world.record(id)).backup?.newest?.at ?? 0;
      check('data', world.now() - at < 6.5 * HOUR_MS, `the newest backup of ${id} is old`);
    }
    for (const id of STATEFUL) {
      const age = this.#pipelines.main.ageOf(imageOf(world, id));
      check('images', age <= OLDEST_IMAGE, `${id} is ${age} images behind`);
    }
    const isYoung = world.members('web').every((it) => world.now() - it.launchedAt < 30.1 * DAY_MS);
    check('images', isYoung, 'an instance of web has outlived its Lifetime');
  }

  #checkSnapshots(): void {
    const world = this.#world;
    const all = world.cloud.ec2.snapshots();
    const scheduled = all.filter(
      (it) => it.state === 'completed' && it.description?.startsWith('scheduled/'),
    );
    const daysOf = ({ at }: { readonly at: Instant }) => (world.now() - at) / DAY_MS;
    const { everyDays, keep } = SNAPSHOTS;
    const newest = Math.min(...scheduled.map(daysOf));
    check('snapshots', newest < everyDays + 1, `the newest scheduled snapshot is ${newest} days old`);
    check('snapshots', scheduled.length >= keep, `only ${scheduled.length} scheduled snapshots are kept`);
    // A snapshot expires only when a later set completes.
    const oldest = Math.max(...all.map(daysOf));
    check('snapshots', oldest < (keep + 2) * everyDays, `a snapshot is ${oldest} days old`);
  }

  #checkRefreshes(): void {
    const world = this.#world;
    for (const id of ['api', 'shop'] as const) {
      const image = imageOf(world, id);
      const supersededAt = this.#pipelines[id === 'api' ? 'api' : 'main'].supersededAt(image);
      const takenAt = world.books
        .all()
        .find((it) => it.tagsAtLaunch['infrakit.group'] === id && it.imageId === image);
      const since = Math.max(supersededAt ?? world.now(), takenAt?.launchedAt ?? 0);
      const days = Math.floor((world.now() - since) / DAY_MS);
      const from = Math.max(since, world.now() - REMINDER_DAYS * DAY_MS);
      check(
        'silent refresh',
        days < PATIENCE_DAYS[id] || this.#hasSent(`group ${id} has missed a refresh`, from),
        `${id} has kept a superseded image for ${days} days without a recent message`,
      );
    }
  }

  /** `status` may name only the groups that the user has heard of. */
  async #checkCalm(expected: readonly string[]): Promise<void> {
    const world = this.#world;
    const { items } = JSON.parse((await holdfast(world, 'status --json')).out);
    const other = items.find(
      ({ group }: { group?: string }) => !expected.includes(`group ${group} has missed a refresh`),
    );
    check('calm', other === undefined, `status has the entry ${JSON.stringify(other)}`);
    check('calm', raisedAlarms(world).length === 0, `${raisedAlarms(world)} is raised`);
    check('calm', world.denials.length === 0, `denied: ${world.denials[0]}`);
    const error = world.logs.splice(0).find(({ level }) => level === 'error');
    check('calm', error === undefined, `logged: ${JSON.stringify(error)}`);
  }

  #hasSent(text: string, since: Instant): boolean {
    return this.#messages.some(({ at, message }) => at >= since && message.includes(text));
  }

  #clusters(): readonly unknown[] {
    return CLUSTERS.map((group) => {
      const ids = this.#world.members(group).map(({ id }) => id);
      const found = this.#world
        .software()
        .clusters()
        .find(({ members }) => members.some((it) => ids.includes(it.instance)));
      check('data', found?.decides, `${group} has no quorum`);
      return { id: found.id, members: found.members.length };
    });
  }

  #attachedVolumes(): readonly string[] {
    return this.#world.cloud.ec2
      .volumes()
      .flatMap(({ id, tags, attachment }) => (tags['holdfast.volume'] && attachment ? id : []));
  }
}
