import { contentHash } from '../../../lib/core/base/content-hash.js';
import type { Json } from '../../../lib/core/base/json.js';
import { getAtPath, keysAtPath } from '../../../lib/core/base/json-path.js';
import { listAccountResourcesOfKind } from '../../../lib/local/account/account.js';
import type { CloudFormationTemplate } from '../../../lib/local/account/template-values.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { completed } from '../../support/completed.js';
import type { ShardedStore } from '../../support/sharded-store.js';
import { START, type World } from '../../support/world.js';
import type { Finding } from '../simulation.js';
import { type Account, TYPES } from './account.js';
import { type App, type GroupName, groupsOf, IMAGES, sizeOf } from './app.js';
import type { CommandLine } from './command-line.js';
import { unlessGone } from './incidents.js';
import type { Rehearsal } from './rehearse.js';
import type { Counted, Rule } from './rules.js';
import type { Stack } from './stack.js';
import type { Deployment, Incident } from './stories.js';

const IMAGE = ['Instance', 'Properties', 'RunInstancesInput', 'ImageId'];
const NOTICE = /differs from stack/;
const SAYS_CA = /\bCA\b[^.]*\bdeleted|\bdeletes\b[^.]*\bCA\b/;

/** The groups at one moment. */
export interface Sight {
  readonly specs: ReadonlyMap<GroupName, Json>;
  readonly members: readonly TrueInstanceState[];
}

/** A stack's update that was rolled back. */
export interface Rollback {
  readonly from: App;
  readonly deployment: Deployment;
  readonly before: Sight;
  /** When the update had failed, before the incident of its rollback. */
  readonly failed: Sight;
  readonly incidents: ReadonlySet<Incident>;
}

export const resourcesOf = (stacks: readonly Stack[]): readonly string[] =>
  stacks.flatMap(({ name, resources }) => [...resources.keys()].map((id) => `${name}/${id}`));

/** Judges a story by the cloud's own records, the stacks, and what the API and the command line show a user. */
export class Witness {
  readonly violations: Finding[] = [];
  readonly counted = new Set<Counted>();
  /** The user has continued a failed rollback. */
  hasConsent = false;
  readonly #world: World;
  readonly #account: Account;
  readonly #cli: CommandLine;
  /** How often each volume with data was formatted. */
  readonly #formats = new Map<string, number>();

  constructor(world: World, account: Account, cli: CommandLine) {
    this.#world = world;
    this.#account = account;
    this.#cli = cli;
  }

  breaks(rule: Rule, message: string): void {
    if (!this.violations.some((it) => it.rule === rule))
      this.violations.push({ rule, message, at: this.#world.now() - START });
  }

  async look(app: App): Promise<Sight> {
    const specs = new Map<GroupName, Json>();
    for (const ID of groupsOf(app)) {
      const found = await this.#world.api('Group.Inspect', { ID }).catch(unlessGone);
      if (found) specs.set(ID, found.Spec.Properties);
    }
    return { specs, members: groupsOf(app).flatMap((it) => this.#world.members(it)) };
  }

  /** The rollback of a move is a Delete inside the cleanup, which no answer of the handler stops. */
  roleLost(instances: readonly TrueInstanceState[], undoesMove: boolean): void {
    if (instances.length === 0 || this.hasConsent) return;
    if (undoesMove) this.counted.add('moved');
    else this.breaks('role', `${instances.map(({ id }) => id).join(' and ')} lost their role`);
  }

  async reaches(stack: Stack): Promise<void> {
    const [, api] = [...stack.resources].find(([id]) => /GroupApiHandlerFunction\w{8}$/.test(id)) ?? [];
    const invoked = api && (await this.#cli.invokedFunction());
    if (invoked !== api?.name) this.breaks('reach', `in ${stack.status}: ${invoked}`);
  }

  /** The stack has ended in a status of its own. */
  async deployed(stack: Stack, { app, isSound, mostMinutes = {} }: Deployment): Promise<void> {
    const { status, reason = '', answers } = stack;
    if (isSound && status.includes('ROLLBACK'))
      this.breaks('sound', answers.find((it) => it.reason)?.reason ?? reason);
    if (status === 'ROLLBACK_FAILED') this.breaks('destroy', reason);
    for (const { status: during, minutes } of answers) {
      const most = during.includes('ROLLBACK') ? mostMinutes.rollback : mostMinutes.update;
      if (minutes > (most ?? Infinity))
        this.breaks('wait', `a request in ${during} took ${minutes.toFixed(1)}m`);
    }
    if (status !== 'UPDATE_ROLLBACK_FAILED') return;
    const specs = JSON.stringify([...(await this.look(app)).specs]);
    const sparesRole = [...stack.obsolete().values()].some(
      ({ type, name }) =>
        (type === TYPES.profile && this.#account.runningWith(name).length > 0) ||
        ((type === TYPES.profile || type === TYPES.launchTemplate) && specs.includes(`${name}"`)),
    );
    if (sparesRole && reason.includes('continue-update-rollback')) this.counted.add('spared');
    else if (!sparesRole) this.breaks('stuck', reason);
  }

  async rolledBack(
    { answers }: Stack,
    { from, deployment, before, failed, incidents }: Rollback,
  ): Promise<void> {
    const { app, beforeRollback } = deployment;
    this.counted.add('rollback');
    const { members } = await this.look(from);
    // A pass follows the rollback's commit.
    await this.#world.advance(20);
    const { specs } = await this.look(from);
    const hasTimedOut = answers.some(
      (it) => it.status.includes('ROLLBACK') && it.minutes > from.waitMinutes - 1,
    );
    const isImageGone = incidents.has('the old image is deleted');
    const isByHand = beforeRollback?.startsWith('a user') && beforeRollback !== 'a user freezes';
    for (const [id, spec] of specs) {
      const [was, wanted] = [from[id], app[id]];
      const earlier = before.specs.get(id) ?? null;
      if (was === undefined || wanted === undefined || was.inSecondStack !== wanted.inSecondStack) continue;
      const kept = keysAtPath([spec, earlier], []).filter(
        (key) =>
          contentHash(getAtPath(spec, [key]) ?? null) !== contentHash(getAtPath(earlier, [key]) ?? null),
      );
      const isGrown = id === 'web' && was.isProtected && sizeOf(wanted) > sizeOf(was);
      // The update's config names no interface for a member that it has removed.
      const lacksMember = [...(from.kv?.members ?? '')].some((it) => !app.kv?.members.includes(it));
      const mayKeep = [
        ...(isImageGone ? ['Instance', 'Flavor'] : []),
        ...(isGrown || (id === 'kv' && isImageGone && lacksMember) ? ['Allocation'] : []),
      ];
      if (!isByHand && kept.length > 0) {
        this.counted.add('kept');
        if (kept.some((key) => !mayKeep.includes(key)))
          this.breaks('undo', `${id} keeps ${kept.join(' and ')}`);
        if (!NOTICE.test(await this.#cli.run('status')))
          this.breaks('told', `${id} keeps ${kept.join(' and ')}`);
      }
      if (!Object(was).hasLaunchTemplate && JSON.stringify(spec).includes('LaunchTemplateId'))
        this.breaks('role', `${id} declares a launch template that the cleanup has deleted`);
      const hadOtherImage = getAtPath(failed.specs.get(id), IMAGE) !== IMAGES.old;
      if (isImageGone && hadOtherImage && getAtPath(spec, IMAGE) === IMAGES.old)
        this.breaks('undo', `${id} has returned to a deleted image`);
      const own = members.filter(({ tags }) => tags['infrakit.group'] === id);
      const isUnhindered =
        incidents.size === 0 && !hasTimedOut && !was.hasWindow && Object(was).waits !== false;
      if (isUnhindered && own.some((it) => it.imageId !== was.image || it.instanceType !== was.type))
        this.breaks('undo', `the rollback has ended, and ${id} still runs the update's instances`);
      const isOnlyGrown = isGrown && JSON.stringify({ ...wanted, size: sizeOf(was) }) === JSON.stringify(was);
      const lost = before.members.filter(
        (it) => it.tags['infrakit.group'] === id && !own.some((other) => other.id === it.id),
      );
      if (isOnlyGrown && !incidents.has('a user changes the type') && lost.length > 0)
        this.breaks('data', `the protected member ${lost[0]?.id} was terminated`);
    }
  }

  /** A deployment has lacked a protected group. `had` are the stacks' resources before it. */
  lackedProtected(stacks: readonly Stack[], had: readonly string[], before: Sight): void {
    this.counted.add('refused');
    const has = resourcesOf(stacks);
    const running = [...before.specs.keys()].flatMap((it) => this.#world.members(it)).map(({ id }) => id);
    const lost = [
      ...had.filter((it) => !has.includes(it)),
      ...before.members.flatMap(({ id }) => (running.includes(id) ? [] : id)),
    ];
    if (lost.length > 0) this.breaks('protect', `the deployment has deleted ${lost.join(', ')}`);
    const isRefused = ({ status, reason = '' }: Stack) =>
      status === 'UPDATE_ROLLBACK_COMPLETE' && reason.includes('lacks the protected');
    if (!stacks.some(isRefused)) this.breaks('protect', 'no stack has refused the deployment');
  }

  /** Checks the steps that `status` offers now. */
  async steps(app: App): Promise<void> {
    for (const ID of groupsOf(app)) {
      const { State } = (await this.#world.view(ID).catch(unlessGone)) ?? {};
      const edits = [...(State?.Problems ?? []), ...(State?.Notices ?? [])]
        .flatMap(({ Steps = [] }) => Steps)
        .filter(({ Kind }) => Kind === 'edit');
      for (const { Does } of edits) {
        if (!/\bstack\b/.test(Does)) this.breaks('steps', Does);
        if (/declare .*again/.test(Does) && !(await this.#hasSpareInterface(app)))
          this.breaks('steps', `the stack has taken the member's interface away: ${Does}`);
      }
    }
  }

  async #hasSpareInterface(app: App): Promise<boolean> {
    const spec = (await this.look(app)).specs.get('kv') ?? null;
    const declared = Object(getAtPath(spec, ['Allocation', 'LogicalIDs']));
    return keysAtPath([spec], ['Instance', 'Properties', 'NetworkInterfaceIds']).length > declared.length;
  }

  /** The certificate of the cluster's CA, if there is one. */
  async ca(): Promise<string | undefined> {
    const { clock, cloud } = this.#world;
    const parameters = await completed(clock, () => listAccountResourcesOfKind(cloud, 'parameters'));
    return JSON.stringify(parameters?.find((it) => JSON.stringify(it).includes('/ca.crt"')));
  }

  /** `plan` was printed while the cluster had the CA `before`. */
  async caAfter(before: string, plan: string): Promise<void> {
    if ((await this.ca()) !== before && !SAYS_CA.test(plan)) this.breaks('ca', plan);
  }

  /** `plan` was printed while the group had the members `before`. */
  membersAfter(before: Sight, plan: string): void {
    const placesOf = (all: readonly Pick<TrueInstanceState, 'tags'>[]) =>
      all.flatMap(({ tags }) => tags['infrakit.logical_id'] ?? []);
    const [was, is] = [placesOf(before.members), placesOf(this.#world.members('kv'))];
    const left = placesOf(this.#world.cloud.ec2.volumes()).filter(
      (it) => was.includes(it) && !is.includes(it),
    );
    const lists = {
      'Members that leave': was.filter((it) => !is.includes(it)),
      'New members': is.filter((it) => !was.includes(it)),
      'Volumes that stay behind': left.map((it) => `data of ${it}`),
    };
    for (const [title, items] of Object.entries(lists))
      if (items.length > 0 && !new RegExp(`${title}[^:]*: ${items.join(', ')} `).test(plan))
        this.breaks('members', `"${title}" lacks ${items.join(', ')}: ${plan}`);
  }

  /** The stack has just tried the template of this rehearsal. */
  rehearsed({ printed, hasCommitted }: Rehearsal, { reason = '' }: Stack): void {
    if (hasCommitted || !printed.includes('Committing kv would')) this.breaks('rehearsal', printed);
    if (printed.includes('would fail and roll back') !== reason.endsWith('is in use'))
      this.breaks('rehearsal', `${reason || 'the deployment succeeds'}, after: ${printed}`);
  }

  /** An IPv4 Network Load Balancer is reported not to resolve with the prefix `dualstack.` (aws-cdk issue 16987). */
  aliases({ Resources }: CloudFormationTemplate): void {
    for (const { Properties } of Object.values(Resources)) {
      const name = Object(Properties?.AliasTarget).DNSName;
      if (name && name['Fn::GetAtt']?.[1] !== 'DNSName') this.breaks('alias', JSON.stringify(name));
    }
  }

  /** A volume that has held data is never deleted or formatted again. */
  data(store: ShardedStore | undefined): void {
    const volumes = this.#world.cloud.ec2.volumes();
    for (const [id, formats] of this.#formats) {
      const volume = volumes.find((it) => it.id === id);
      if (volume?.formats !== formats || volume.state === 'deleted') this.breaks('data', `${id} is lost`);
    }
    for (const { id, formats, holds, tags } of volumes)
      if (holds === 'data' && tags['holdfast.volume']) this.#formats.set(id, formats);
    if (store?.losses.length) this.breaks('data', `shard ${store.losses[0]?.shard} is lost`);
  }

  /** Why a group does not run as the app declares it. */
  whyNotAsDeclared(app: App): string | undefined {
    for (const id of groupsOf(app)) {
      const wanted = app[id];
      const members = this.#world.members(id);
      const right = members.filter(
        (it) =>
          it.state === 'running' &&
          it.imageId === wanted?.image &&
          it.instanceType === wanted.type &&
          !this.#account.hasLostRole(it.id),
      );
      if (wanted && (right.length !== sizeOf(wanted) || members.length !== right.length))
        return `${right.length} of ${members.length} instances of ${id} are as declared`;
    }
    return undefined;
  }

  async repaired(): Promise<void> {
    if (NOTICE.test(await this.#cli.run('status')))
      this.breaks('told', 'the notice has outlasted a deployment');
  }
}
