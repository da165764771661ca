import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from '../generators/dice.js';
import {
  type App,
  type GroupName,
  groupsOf,
  IMAGES,
  isGuarded,
  OLD_TYPE,
  type Stateful,
  type Web,
  withKv,
  withoutGroups,
  withWeb,
} from './app.js';

/** Something that happens to the story's first group, outside the stack. A fault lasts until the story closes. */
export type Incident =
  | 'a member is down'
  | 'the quorum is lost'
  | 'two zones have no capacity'
  | 'capacity returns'
  | 'the old type has no capacity'
  | 'the old image is deleted'
  | 'the window closes'
  | 'shards move slowly'
  | 'a user freezes'
  | 'a user rolls back'
  | 'a user scales'
  | 'a user changes the type'
  | 'a user enlarges the volumes'
  | 'a user removes the last member'
  | 'a user takes the removal back';

export interface Deployment {
  readonly app: App;
  readonly failsAfter?: number | 'all';
  readonly beforeRollback?: Incident;
  /** Nothing stands in its way, so it has to succeed. */
  readonly isSound?: boolean;
  /** No request of it, or of its rollback, may take longer. */
  readonly mostMinutes?: { readonly update?: number; readonly rollback?: number };
}

export type Step = Deployment | Incident | { readonly waitMinutes: number };

/** After its steps, every fault ends. The user deploys the last app without its mistakes, and destroys the stacks. */
export interface Story {
  readonly group: GroupName;
  readonly steps: readonly Step[];
  /** IAM is this late for every deployment but one that creates a stack and has to succeed. */
  readonly iamLagSeconds?: number;
  readonly shutdownSeconds?: number;
  /** Of each shard. */
  readonly copies?: number;
  /** The user continues a failed rollback at once, while its fault lasts. */
  readonly isHasty?: boolean;
  /** Before each deployment, the user runs `group diff`, or tries the template on a local cloud. */
  readonly preview?: 'diff' | 'rehearsal';
}

const BASE = { tag: 'shop', waitMinutes: 10 };
const WEB: Web = { size: 2, image: IMAGES.old, type: OLD_TYPE };
const NEW_TYPE = 't3.medium';

const kvOf = (software: Stateful['software'], members = software === 'pet' ? 'ab' : 'abc'): Stateful => ({
  software,
  members,
  image: IMAGES.old,
  type: OLD_TYPE,
  gib: 20,
});

const tag = (app: App): App => ({ ...app, tag: 'store' });

const EDITS = {
  kv: {
    tag,
    image: (app) => withKv(app, { image: IMAGES.new }),
    bad: (app) => withKv(app, { image: IMAGES.bad }),
    type: (app) => withKv(app, { type: NEW_TYPE }),
    grow: (app) => withKv(app, { gib: 40 }),
    add: (app) => withKv(app, { members: `${app.kv?.members}g` }),
    remove: (app) => withKv(app, { members: app.kv?.members.slice(1) ?? '' }),
    move: (app) => withKv(app, { isMoved: true }),
    'second stack': (app) => withKv(app, { inSecondStack: true }),
  },
  web: {
    tag,
    image: (app) => withWeb(app, { image: IMAGES.new }),
    bad: (app) => withWeb(app, { image: IMAGES.bad }),
    type: (app) => withWeb(app, { type: NEW_TYPE }),
    size: (app) => withWeb(app, { size: 4 }),
    role: (app) => withWeb(app, { hasNewRole: true }),
    rules: (app) => withWeb(app, { securityGroup: 'new' }),
    'replaced rules': (app) => withWeb(app, { securityGroup: 'replaced' }),
    target: (app) => withWeb(app, { targetGroup: 'new' }),
    'replaced target': (app) => withWeb(app, { targetGroup: 'replaced' }),
    template: (app) => withWeb(app, { hasLaunchTemplate: true }),
    move: (app) => withWeb(app, { isMoved: true }),
  },
} satisfies Record<GroupName, Record<string, (app: App) => App>>;

/** Up to two edits of a group, or one of each group, beside at most one incident. Faults are frequent on purpose. */
export const randomStory = (seed: number): Story => {
  const luck = dice(seededRandom(seed));
  const group = luck.one(['kv', 'web'] as const);
  const other = luck.chance(0.15) ? (group === 'kv' ? 'web' : 'kv') : undefined;
  const drawn = [group, other ?? (luck.chance(0.4) ? group : undefined)]
    .filter((it) => it !== undefined)
    .map((it) => ({ of: it, edit: luck.one(Object.entries<(app: App) => App>(EDITS[it])) }));
  const edits = new Map(drawn.map(({ of, edit: [name, edit] }) => [`${of} ${name}`, edit]));
  const has = (pattern: RegExp) => [...edits.keys()].some((it) => pattern.test(it));
  // The manual moves a group with the same members.
  if (has(/second stack/)) for (const it of ['kv add', 'kv remove']) edits.delete(it);
  const software = luck.one(['etcd', 'pet', 'shards'] as const);
  const settings = {
    isProtected: luck.chance(0.25) || (seed % 3 === 0 ? false : undefined),
    hasWindow: luck.chance(0.15),
    inSecondStack: luck.chance(0.12) && !has(/second stack/),
  };
  // Holdfast does not replace a member of a quorum of two.
  const kv = kvOf(software, software !== 'pet' && has(/remove/) ? 'abcd' : undefined);
  const first: App = {
    ...BASE,
    ...([group, other].includes('kv') && {
      // A protected group refuses to leave its stack.
      kv: { ...kv, ...settings, ...(has(/second stack/) && { isProtected: false }) },
    }),
    ...([group, other].includes('web') && { web: { ...WEB, ...settings } }),
  };
  const app = [...edits.values()].reduce((it, edit) => edit(it), first);
  const { before = [], beforeRollback, early = [] } = incidentsOf(luck, group, first, has);
  const failsAfter = luck.chance(0.3) ? undefined : luck.one(['all', 'all', luck.from(1, 240)] as const);
  const isOnlyTag = !has(/^(?!\w+ tag)/) && before.every((it) => it === 'a member is down');
  const isRefused = has(/bad|kv move/) || (settings.isProtected === true && has(/remove/));
  const isSound = failsAfter === undefined && !isRefused && (isOnlyTag || before.length === 0);
  return {
    group,
    iamLagSeconds: luck.one([0, 15]),
    ...(luck.chance(0.3) && { shutdownSeconds: 150 }),
    isHasty: luck.chance(0.3),
    steps: [
      ...(luck.chance(0.1) && !settings.hasWindow ? [failedCreation(luck, first)] : []),
      ...early,
      { app: first, isSound: true },
      ...(isGuarded(first, group) && (first[group]?.isProtected ? luck.chance(0.6) : seed % 2 === 0)
        ? [
            {
              app: withoutGroups(
                first,
                ...(first[group]?.isProtected ? luck.one([[group], groupsOf(first)]) : [group]),
              ),
            },
          ]
        : []),
      ...before,
      {
        // Two groups, slow shutdowns and moves of shards can take long.
        app: isSound && !isOnlyTag ? { ...app, waitMinutes: 30 } : app,
        ...(failsAfter !== undefined && { failsAfter }),
        ...(beforeRollback && { beforeRollback }),
        isSound: isSound && !(settings.hasWindow && !isOnlyTag),
        ...(isOnlyTag && { mostMinutes: { update: 2 } }),
      },
    ],
  };
};

const incidentsOf = (
  luck: Dice,
  group: GroupName,
  first: App,
  has: (edit: RegExp) => boolean,
): { early?: readonly Step[]; before?: readonly Step[]; beforeRollback?: Incident } => {
  // The rollback of that move destroys a new group, which a freeze would rightly hold.
  if (has(/second stack/)) return {};
  const twice = <T>(isPossible: boolean | undefined, it: T) => (isPossible ? [it, it] : []);
  const { kv } = first;
  const isWeb = group === 'web';
  const isAlone = groupsOf(first).length === 1;
  return luck.one([
    ...twice(true, {}),
    ...twice(true, { before: ['a member is down'] } as const),
    { beforeRollback: 'the old type has no capacity' },
    { beforeRollback: 'a user freezes' },
    { beforeRollback: 'a user rolls back' },
    { before: ['a user changes the type'] },
    isWeb ? { beforeRollback: 'a user scales' } : { before: ['a user enlarges the volumes'] },
    ...twice(has(/image/), { beforeRollback: 'the old image is deleted' } as const),
    ...twice(!isWeb && kv?.software === 'shards', { beforeRollback: 'shards move slowly' } as const),
    ...twice(first[group]?.hasWindow, { beforeRollback: 'the window closes' } as const),
    ...twice(first[group]?.hasWindow, { before: ['the window closes'] } as const),
    ...twice(isWeb && isAlone && has(/size/), IN_ONE_ZONE),
  ]);
};

const IN_ONE_ZONE = {
  early: ['two zones have no capacity'],
  before: ['capacity returns', { waitMinutes: 30 }],
} as const;

/** The manual says to add `Protect` in the second deployment. */
const failedCreation = (luck: Dice, first: App): Deployment => {
  const app = withWeb(withKv(first, { isProtected: false }), { isProtected: false });
  const bad = { image: IMAGES.bad };
  return luck.one([
    { app, failsAfter: 'all' },
    { app, failsAfter: luck.from(10, 120) },
    { app: { ...withWeb(withKv(app, bad), bad), waitMinutes: 5 } },
  ]);
};

const web = (change: Partial<Web> = {}): App => ({ ...BASE, web: { ...WEB, ...change } });
const kv = (software: Stateful['software'], change: Partial<Stateful> = {}): App => ({
  ...BASE,
  kv: { ...kvOf(software), ...change },
});

const created = (app: App): Deployment => ({ app, isSound: true });

/** The second app is deployed, and another resource fails. */
const rolledBack = (first: App, app: App, more: Partial<Deployment> = {}): Story => ({
  group: first.kv ? 'kv' : 'web',
  steps: [created(first), { app, failsAfter: 'all', ...more }],
});

const store = (members: string) => kv('shards', { members, waits: false });

const PROTECTED = kv('pet', { isProtected: true });
const UNPROTECTED = kv('pet', { isProtected: false });
const BESIDE_WEB = { ...PROTECTED, web: WEB };
const IN_SECOND_STACK = withKv(PROTECTED, { inSecondStack: true });
const WITHOUT_KV = { app: withoutGroups(PROTECTED, 'kv') };

export const STORIES = {
  'a protected group is removed twice': { group: 'kv', steps: [created(PROTECTED), WITHOUT_KV, WITHOUT_KV] },
  'a group with volumes is removed': { group: 'kv', steps: [created(kv('pet')), WITHOUT_KV] },
  'an older branch lacks a protected group and its neighbour': {
    group: 'kv',
    steps: [created(BESIDE_WEB), { app: withoutGroups(BESIDE_WEB, 'kv', 'web') }],
  },
  'a protected group is removed from another stack': {
    group: 'kv',
    steps: [created(IN_SECOND_STACK), { app: withoutGroups(IN_SECOND_STACK, 'kv') }],
  },
  "the removal of a subnet's only member is rolled back in another stack": rolledBack(
    kv('pet', { inSecondStack: true }),
    kv('pet', { inSecondStack: true, members: 'b' }),
  ),
  'a group is unprotected, removed and declared again': {
    group: 'kv',
    steps: [PROTECTED, UNPROTECTED, WITHOUT_KV.app, kv('pet')].map(created),
  },
  'the end of a protection is rolled back': {
    group: 'kv',
    steps: [created(PROTECTED), { app: UNPROTECTED, failsAfter: 'all' }, WITHOUT_KV],
  },
  'a new protected group is cancelled': {
    group: 'web',
    steps: [created(web()), { app: BESIDE_WEB, failsAfter: 1 }],
  },
  'a release follows a rollback': {
    group: 'web',
    steps: [...rolledBack(web(), web({ type: NEW_TYPE })).steps, created(web({ image: IMAGES.new }))],
  },
  'a release is rolled back': rolledBack(web(), web({ image: IMAGES.new })),
  'a freeze holds a rollback': rolledBack(web(), web({ type: NEW_TYPE }), {
    beforeRollback: 'a user freezes',
  }),
  'a shortage holds the rollback of a role': rolledBack(web(), web({ type: NEW_TYPE, hasNewRole: true }), {
    beforeRollback: 'the old type has no capacity',
  }),
  'a user accepts the loss of a role': {
    ...rolledBack(web(), web({ hasNewRole: true }), { beforeRollback: 'a user freezes' }),
    isHasty: true,
  },
  'a window holds a rollback': rolledBack(
    web({ hasWindow: true }),
    web({ hasWindow: true, type: NEW_TYPE }),
    {
      beforeRollback: 'the window closes',
      mostMinutes: { rollback: 2 },
    },
  ),
  'the old image is gone': rolledBack(web(), web({ image: IMAGES.new, size: 3 }), {
    beforeRollback: 'the old image is deleted',
  }),
  'a kept config has a new launch template': rolledBack(
    web(),
    web({ image: IMAGES.new, hasLaunchTemplate: true }),
    {
      beforeRollback: 'the old image is deleted',
    },
  ),
  'a protected group in one zone grows': {
    group: 'web',
    steps: [
      ...IN_ONE_ZONE.early,
      created(web({ isProtected: true })),
      ...IN_ONE_ZONE.before,
      { app: web({ isProtected: true, size: 4 }), failsAfter: 'all' },
    ],
  },
  'a rollback restores a permission': {
    ...rolledBack(kv('pet'), kv('pet', { members: 'a' })),
    iamLagSeconds: 15,
  },
  'a new member needs a permission': {
    group: 'kv',
    iamLagSeconds: 15,
    shutdownSeconds: 150,
    steps: [created(kv('pet', { members: 'a' })), created(kv('pet'))],
  },
  'a member is down': {
    group: 'kv',
    steps: [
      created(kv('pet')),
      'a member is down',
      { app: tag(kv('pet')), isSound: true, mostMinutes: { update: 2 } },
      { app: kv('pet', { gib: 40 }), mostMinutes: { rollback: 2 } },
    ],
  },
  'shards move during a rollback': rolledBack(kv('shards'), kv('shards', { members: 'abcd' }), {
    beforeRollback: 'shards move slowly',
  }),
  'a removal in two steps is taken back': {
    group: 'kv',
    copies: 4,
    steps: [
      created(store('abcd')),
      'a user removes the last member',
      { waitMinutes: 20 },
      'a user takes the removal back',
    ],
  },
  'a removal in one step is stuck': {
    group: 'kv',
    copies: 4,
    steps: [created(store('abcd')), created(store('abc')), { waitMinutes: 15 }, created(store('abcg'))],
  },
  'a cluster moves to another stack': {
    group: 'kv',
    steps: [created(kv('etcd', { isProtected: false })), created(kv('etcd', { inSecondStack: true }))],
  },
  'a pet moves into a construct of another stack': {
    group: 'kv',
    steps: [created(UNPROTECTED), { app: kv('pet', { inSecondStack: true, isMoved: true }) }],
  },
  'a moved group is rolled back': rolledBack(web(), web({ isMoved: true }), {
    beforeRollback: 'a user freezes',
  }),
  'a rollback has no quorum': rolledBack(kv('etcd'), kv('etcd', { image: IMAGES.new }), {
    beforeRollback: 'the quorum is lost',
  }),
  'a member is exchanged': {
    group: 'kv',
    preview: 'diff',
    steps: [created(kv('pet', { members: 'a' })), created(kv('pet', { members: 'b' }))],
  },
  'a move is rehearsed': {
    group: 'kv',
    preview: 'rehearsal',
    steps: [created(kv('pet', { members: 'a' })), { app: kv('pet', { members: 'a', isMoved: true }) }],
  },
  'a creation is cancelled before its volumes are formatted': {
    group: 'kv',
    steps: [{ app: kv('pet'), failsAfter: 31 }, created(kv('pet', { isProtected: true }))],
  },
  'a leader gets a record': { group: 'kv', steps: [created(kv('leader', { members: 'a' }))] },
} satisfies Record<string, Story>;

export type StoryName = keyof typeof STORIES;
