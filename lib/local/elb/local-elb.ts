import {
  type DeregisterTargetsCommandInput,
  type DescribeTargetGroupsCommandInput,
  type DescribeTargetHealthCommandInput,
  InvalidTargetException,
  type RegisterTargetsCommandInput,
  type TargetDescription,
  TargetGroupNotFoundException,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import type { PersistableState } from '../disk/persist.js';
import type { TrueInstanceState } from '../ec2/index.js';
import { dispatchOperations } from '../operations.js';
import { localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { currentTargetHealth, type LocalTargetGroup, type RegisteredTarget } from './target-state.js';

export interface TargetGroupOptions extends Partial<Omit<LocalTargetGroup, 'name'>> {
  readonly name: string;
}

export interface LocalElb extends PersistableState {
  readonly answer: SdkOperationHandler;
  /**
   * Creates a target group, or updates a restored one of this name.
   * @returns its ARN.
   */
  createTargetGroup(options: TargetGroupOptions): string;
  deleteTargetGroup(arn: string): void;
  targetGroups(): readonly LocalTargetGroup[];
  /** Makes a registered target fail its health checks, for a reason, or pass them again (`undefined`). */
  setTarget(arn: string, id: string, failing: string | undefined): void;
  /** Makes every target fail its health checks while this function returns a reason for its instance. */
  failWhile(reasonOf: (id: string) => string | undefined): void;
  /** The registered targets and their true states. */
  targets(arn: string): readonly { readonly id: string; readonly state: string }[];
}

export interface ElbDependencies {
  readonly clock: LocalClock;
  /** An instance's current state, without lag. */
  readonly instance: (id: string) => TrueInstanceState | undefined;
  /** The VPC of target groups that name none. */
  readonly defaultVpc: () => string;
  /** Called after every change of state, before the call that caused it returns. */
  readonly changed?: () => void;
  /** Returns the ARNs and names of the resources that the injected fault `deleted` currently hides. */
  readonly deleted?: () => readonly string[];
  readonly pageSize?: number | undefined;
}

interface StoredTargetGroup extends LocalTargetGroup {
  targets: readonly RegisteredTarget[];
}

/** ELB's default for `deregistration_delay.timeout_seconds` (API Reference, ModifyTargetGroupAttributes). */
const DELAY_SECONDS = 300;
/** The assumed time for a few consecutive health checks. */
const HEALTHY_AFTER_MS = 15_000;
const DEFAULT_PAGE_SIZE = 2;

const client = { $metadata: { httpStatusCode: 400 } } as const;

/** Emulates target groups with instance targets. Load balancers exist only as names. */
export function localElb(world: ElbDependencies): LocalElb {
  const { clock, pageSize = DEFAULT_PAGE_SIZE } = world;
  const groups = new Map<string, StoredTargetGroup>();
  const changed = () => world.changed?.();

  const find = (arn: string | undefined): StoredTargetGroup => {
    const found = groups.get(arn ?? '');
    if (found && !world.deleted?.().some((id) => id === arn || id === found.name)) return found;
    throw new TargetGroupNotFoundException({ message: `Target groups '${arn}' not found`, ...client });
  };
  let failureOf = (_id: string): string | undefined => undefined;
  const healthOf = (group: StoredTargetGroup, target: RegisteredTarget) => {
    const failing = target.failing ?? failureOf(target.id);
    return currentTargetHealth(group, { ...target, failing }, world.instance(target.id), clock.now());
  };
  /** Drops the targets that are no longer registered, and returns the rest. */
  const present = (group: StoredTargetGroup): readonly RegisteredTarget[] => {
    group.targets = group.targets.filter((target) => healthOf(group, target) !== undefined);
    return group.targets;
  };

  /**
   * API Reference, RegisterTargets: an instance must be running and in the target group's VPC, else `InvalidTarget`.
   * An assumption: one such target fails the whole call.
   */
  const register = ({ TargetGroupArn, Targets }: RegisterTargetsCommandInput) => {
    const group = find(TargetGroupArn);
    const ids = idsOf(Targets);
    for (const id of ids) {
      if ((group.type ?? 'instance') !== 'instance')
        throw invalid(`'${id}' is not a target of the type '${group.type}'`);
      const instance = world.instance(id);
      if (instance === undefined) throw invalid(`Instance ID '${id}' is not valid`);
      if (instance.state !== 'running')
        throw invalid(`The following targets are not in a running state and cannot be registered: '${id}'`);
      if (instance.vpc !== group.vpc)
        throw invalid(`The following targets are not in the target group VPC '${group.vpc}': '${id}'`);
    }
    const now = clock.now();
    const staying = present(group).filter(
      ({ id, deregisteredAt }) => !ids.includes(id) || deregisteredAt === undefined,
    );
    const fresh = ids.filter((id) => !staying.some((target) => target.id === id));
    group.targets = [...staying, ...fresh.map((id) => ({ id, registeredAt: now }))];
    changed();
    return {};
  };

  /** API Reference, DeregisterTargets: "If the specified target does not exist, the action returns successfully." */
  const deregister = ({ TargetGroupArn, Targets }: DeregisterTargetsCommandInput) => {
    const group = find(TargetGroupArn);
    const ids = idsOf(Targets);
    const now = clock.now();
    group.targets = present(group).map((target) =>
      ids.includes(target.id) && target.deregisteredAt === undefined
        ? { ...target, deregisteredAt: now }
        : target,
    );
    changed();
    return {};
  };

  /** Returns the named targets, or all registered ones, without pagination (API Reference, DescribeTargetHealth). */
  const describeHealth = ({ TargetGroupArn, Targets }: DescribeTargetHealthCommandInput) => {
    const group = find(TargetGroupArn);
    const known = present(group);
    const wanted = Targets === undefined ? known.map(({ id }) => id) : idsOf(Targets);
    return {
      TargetHealthDescriptions: wanted.map((id) => {
        const target = known.find((candidate) => candidate.id === id);
        return {
          Target: { Id: id, Port: 80 },
          HealthCheckPort: '80',
          TargetHealth: (target && healthOf(group, target)) ?? {
            State: 'unused',
            Reason: 'Target.NotRegistered',
            Description: 'Target is not registered to the target group',
          },
        };
      }),
    };
  };

  const describeGroups = (input: DescribeTargetGroupsCommandInput) => {
    const { TargetGroupArns, Names, Marker, PageSize } = input;
    for (const arn of TargetGroupArns ?? []) find(arn);
    const all = [...groups.values()].filter(
      ({ arn, name }) => (TargetGroupArns?.includes(arn) ?? true) && (Names?.includes(name) ?? true),
    );
    const from = Marker === undefined ? 0 : Number(Marker);
    const limit = Math.min(PageSize ?? pageSize, pageSize);
    const next = from + limit;
    return {
      TargetGroups: all.slice(from, next).map(({ arn, name, vpc, attached, type = 'instance' }) => ({
        TargetGroupArn: arn,
        TargetGroupName: name,
        VpcId: vpc,
        TargetType: type,
        LoadBalancerArns: attached
          ? [localArnOf('elasticloadbalancing', `loadbalancer/${balancerOf(arn)}`)]
          : [],
      })),
      ...(next < all.length && { NextMarker: String(next) }),
    };
  };

  return {
    answer: dispatchOperations('Elastic Load Balancing', {
      RegisterTargets: register,
      DeregisterTargets: deregister,
      DescribeTargetHealth: describeHealth,
      DescribeTargetGroups: describeGroups,
    }),
    createTargetGroup: ({ name, arn = targetGroupArn(name), ...options }) => {
      groups.set(arn, {
        vpc: world.defaultVpc(),
        deregistrationDelaySeconds: DELAY_SECONDS,
        healthyAfterMs: HEALTHY_AFTER_MS,
        attached: true,
        ...options,
        name,
        arn,
        targets: groups.get(arn)?.targets ?? [],
      });
      changed();
      return arn;
    },
    deleteTargetGroup: (arn) => {
      groups.delete(find(arn).arn);
      changed();
    },
    targetGroups: () => [...groups.values()],
    failWhile: (reasonOf) => {
      failureOf = reasonOf;
    },
    setTarget: (arn, id, failing) => {
      const group = find(arn);
      if (!present(group).some((target) => target.id === id))
        throw new Error(`"${id}" is not a target of "${group.name}"`);
      group.targets = group.targets.map((target) =>
        target.id === id ? withFailing(target, failing) : target,
      );
      changed();
    },
    targets: (arn) => {
      // The map is read directly, because the injected fault `deleted` hides a target group only from the API.
      const group = groups.get(arn) ?? find(arn);
      return present(group).map((target) => ({
        id: target.id,
        state: healthOf(group, target)?.State ?? 'unused',
      }));
    },
    snapshot: () => [...groups.values()],
    restore: (state) => {
      for (const group of state as readonly StoredTargetGroup[]) groups.set(group.arn, { ...group });
    },
  };
}

/** Returns a target group's ARN. Here the same name always gives the same ARN; on AWS its last part is random. */
const targetGroupArn = (name: string): string =>
  localArnOf(
    'elasticloadbalancing',
    `targetgroup/${name}/${Buffer.from(name).toString('hex').padEnd(16, '0').slice(0, 16)}`,
  );

/** Each target group has an Application Load Balancer of its own, of the same name and id. */
const balancerOf = (arn: string): string => arn.replace(/^.*:targetgroup\//, 'app/');

/** The metric dimensions of a target group and its load balancer. */
export const balancerDimensions = (arn: string): Readonly<Record<string, string>> => ({
  LoadBalancer: balancerOf(arn),
  TargetGroup: arn.split(':').at(-1) ?? arn,
});

const idsOf = (targets: readonly TargetDescription[] | undefined): readonly string[] => [
  ...new Set((targets ?? []).flatMap(({ Id }) => (Id === undefined ? [] : [Id]))),
];

const invalid = (message: string) => new InvalidTargetException({ message, ...client });

const withFailing = (target: RegisteredTarget, failing: string | undefined): RegisteredTarget => {
  const { failing: _, ...passing } = target;
  return failing === undefined ? passing : { ...passing, failing };
};
