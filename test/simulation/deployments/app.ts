export const IMAGES = { old: 'ami-0abc', new: 'ami-0def', bad: 'ami-0bad' } as const;
export const OLD_TYPE = 't3.small';
/** A maintenance window opens when a story starts, and closes after this time. */
export const WINDOW_MINUTES = 20;

interface Common {
  readonly image: string;
  readonly type: string;
  /** The value of `Protect`, if the app writes it. */
  readonly isProtected?: boolean | undefined;
  readonly hasWindow?: boolean;
  readonly inSecondStack?: boolean;
  /** The construct is inside another, so all its logical IDs differ. */
  readonly isMoved?: boolean;
}

/** The `StatefulGroup` "kv". */
export interface Stateful extends Common {
  readonly software: 'etcd' | 'leader' | 'pet' | 'shards';
  /** One letter for each member. */
  readonly members: string;
  readonly gib: number;
  readonly waits?: false;
  readonly hasVolumes?: false;
}

/** The `InstanceGroup` "web", behind a target group. */
export interface Web extends Common {
  readonly size: number;
  readonly hasNewRole?: boolean;
  readonly hasLaunchTemplate?: boolean;
  /** `new` has another logical ID, and `replaced` a property that CloudFormation cannot change in place. */
  readonly securityGroup?: 'new' | 'replaced';
  readonly targetGroup?: 'new' | 'replaced';
}

/** A CDK app. Its stack "Prod" has the VPC and the control plane. */
export interface App {
  readonly kv?: Stateful;
  readonly web?: Web;
  readonly tag: string;
  readonly waitMinutes: number;
  /** The app has the stack "Data" even without a group in it. */
  readonly keepsSecondStack?: boolean;
  /** "Data" depends on "Prod" even without a protected group in it. */
  readonly keepsOrder?: boolean;
}

/** Whether the app calls `addStackDependency`, as synth demands for `Protect: true`. */
export const ordersStacks = ({ kv, web, keepsOrder = false }: App): boolean =>
  keepsOrder || [kv, web].some((it) => it?.inSecondStack && it.isProtected);

/** Whether a deployment that lacks the group must fail. */
export const isGuarded = (app: App, id: GroupName): boolean =>
  app[id]?.isProtected ?? (id === 'kv' && app.kv !== undefined);

export type GroupName = 'kv' | 'web';

export const groupsOf = (app: App): readonly GroupName[] => (['kv', 'web'] as const).filter((it) => app[it]);

/** The members are in the three private subnets in turn. */
export const addressOf = (member: string): string => {
  const index = 'abcdefg'.indexOf(member);
  return `10.0.${96 + 32 * (index % 3)}.${10 + Math.floor(index / 3)}`;
};

export const sizeOf = (group: Stateful | Web): number =>
  'size' in group ? group.size : group.members.length;

export const withKv = (app: App, change: Partial<Stateful>): App =>
  app.kv ? { ...app, kv: { ...app.kv, ...change } } : app;

/** The app without the constructs of these groups, as in an older branch. */
export const withoutGroups = (app: App, ...groups: readonly GroupName[]): App => {
  const { kv, web, ...rest } = app;
  return {
    ...rest,
    keepsSecondStack: Boolean(kv?.inSecondStack || web?.inSecondStack),
    keepsOrder: ordersStacks(app),
    ...(kv && !groups.includes('kv') && { kv }),
    ...(web && !groups.includes('web') && { web }),
  };
};

export const withWeb = (app: App, change: Partial<Web>): App =>
  app.web ? { ...app, web: { ...app.web, ...change } } : app;
