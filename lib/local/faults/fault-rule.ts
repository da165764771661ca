import type { InputIssue } from '../../core/base/issue.js';
import { FUNCTION_NAMES, type FunctionName } from '../../core/deployment.js';
import type { PurchaseMarket } from '../../core/spec/group-spec.js';

/** A rule's lifetime. Without limits, it applies until it is removed. */
interface Limits {
  /** The rule ends after this many uses. */
  readonly times?: number;
  /** The rule ends this long after it was added. */
  readonly forMs?: number;
}

/** The SDK's names of the services that the local cloud has. */
const SERVICES = [
  'Auto Scaling',
  'CloudWatch',
  'DynamoDB',
  'EC2',
  'Elastic Load Balancing v2',
  'EventBridge',
  'Lambda',
  'S3',
  'SFN',
  'SQS',
  'SSM',
];

/** The calls that a rule applies to. An absent field matches every call. */
export interface CallPattern {
  readonly service?: string;
  readonly operation?: string;
  /** The function that makes the call. */
  readonly function?: FunctionName;
}

/** One fault as plain JSON, as tests script it and `cloud fault` sends it. */
export type FaultRule = Limits &
  (
    | {
        /**
         * Reads return the state of `ms` ago. If `operation` names a write, that write does not find instances that were launched
         * since then.
         */
        readonly kind: 'read-lag';
        readonly ms: number;
        readonly operation?: string;
      }
    | {
        /**
         * Each read returns the state of `ms` ago with the probability `chance` (0 to 1, default 1), so a later read can show an
         * older state.
         */
        readonly kind: 'stale-read';
        readonly ms: number;
        readonly operation?: string;
        readonly chance?: number;
      }
    | (CallPattern & {
        /** A service control policy denies the calls. */
        readonly kind: 'deny';
      })
    | (CallPattern & {
        /** Each attempt has no effect, and ends with the client's timeout. */
        readonly kind: 'hang';
      })
    | (CallPattern & {
        /** Attempts above the rate are throttled. Each operation has a bucket of `burst` tokens, by default those of two seconds. */
        readonly kind: 'rate';
        readonly perSecond: number;
        readonly burst?: number;
        /** The operations of a service share one bucket. */
        readonly shared?: 'service';
      })
    | {
        /** Calls are throttled at once and have no effect, as if the SDK's retries had failed too. Compare `rate`. */
        readonly kind: 'throttle';
        readonly service?: string;
        readonly operation?: string;
      }
    | {
        /** The whole service answers 503 to every call; nothing happens. */
        readonly kind: 'outage';
        readonly service?: string;
      }
    | {
        /** The call takes effect, then its answer is lost in a time-out. */
        readonly kind: 'answer-lost';
        readonly service?: string;
        readonly operation?: string;
      }
    | {
        /** The caller's connection dies at once; the call takes effect `ms` later, and its answer is lost. */
        readonly kind: 'late-effect';
        readonly ms: number;
        readonly service?: string;
        readonly operation?: string;
      }
    | {
        /** The process is killed just before or after the `call`-th (default first) matching call from now. */
        readonly kind: 'crash';
        readonly when: 'before' | 'after';
        readonly service?: string;
        readonly operation?: string;
        readonly call?: number;
      }
    | {
        /** A read returns an empty page, with a token for the real page. */
        readonly kind: 'empty-page';
        readonly operation?: string;
      }
    | {
        /**
         * The account has this many resources of other owners. They fill the first pages of each listing, and match no request.
         * Each page of a listing takes `pageMs`.
         */
        readonly kind: 'foreign-resources';
        readonly snapshots?: number;
        readonly volumes?: number;
        readonly instances?: number;
        readonly pageMs?: number;
      }
    | {
        /** Insufficient capacity in the zone, the subnet, of the type, in the market, or of their combination. */
        readonly kind: 'no-capacity';
        readonly market?: PurchaseMarket;
        readonly zone?: string;
        readonly subnet?: string;
        readonly instanceType?: string;
      }
    | {
        /**
         * Limits the vCPUs of all instances, or of one market. Further launches get `VcpuLimitExceeded`, or
         * `MaxSpotInstanceCountExceeded` for Spot.
         */
        readonly kind: 'vcpu-quota';
        readonly market?: PurchaseMarket;
        readonly vcpus: number;
        /** The quota covers only the types whose names begin with this, such as `g` or `inf`. */
        readonly family?: string;
      }
    | {
        /**
         * An image, key pair, subnet, security group, launch template, instance profile, KMS key or target group does not exist.
         * `id` is its ID or name. Running instances stay, and the resource returns unchanged when the rule ends.
         */
        readonly kind: 'deleted';
        readonly id: string;
      }
    | {
        /** EC2 refuses to launch an image, or any image, on this type. A dry run does not show it. */
        readonly kind: 'type-refuses-image';
        readonly instanceType: string;
        readonly image?: string;
      }
    | {
        /**
         * EC2's limit on launched instances: a bucket of `burst` tokens that refills by `perSecond`, by default AWS's 1,000 and 2.
         * A launch of more instances than there are tokens gets `RequestLimitExceeded`.
         */
        readonly kind: 'launch-limit';
        readonly burst?: number;
        readonly perSecond?: number;
      }
    | {
        /** A launch starts at most this many instances, when its MinCount allows. */
        readonly kind: 'partial';
        readonly atMost: number;
      }
    | {
        /** Instances of a launch go from pending to terminated by themselves, with this StateReason code. */
        readonly kind: 'launch-dies';
        readonly code: string;
        readonly message?: string;
        readonly afterMs?: number;
        readonly subnet?: string;
      }
    | {
        /** Instances launched meanwhile never pass their status checks but end as impaired or `insufficient-data`, or stay initializing. */
        readonly kind: 'checks-never-pass';
        readonly status: 'impaired' | 'initializing' | 'insufficient-data';
      }
    | {
        /** Instances launched meanwhile stay pending for `ms`. */
        readonly kind: 'slow-boot';
        readonly ms: number;
      }
    | {
        /** Instances that are terminated meanwhile stay shutting-down for `ms`. */
        readonly kind: 'slow-shutdown';
        readonly ms: number;
      }
    | {
        /** Instances that are terminated meanwhile stay shutting-down for `ms`, or until a termination with `Force`. */
        readonly kind: 'stuck-shutdown';
        readonly ms: number;
      }
    | {
        /** Instances that are terminated meanwhile hold their private address for `ms` beyond terminated. */
        readonly kind: 'slow-address-release';
        readonly ms: number;
      }
    | {
        /** Instances that are terminated meanwhile hold their attached volumes for `ms` beyond terminated. */
        readonly kind: 'slow-volume-release';
        readonly ms: number;
      }
    | {
        /** Volumes that are attached meanwhile stay `attaching`. */
        readonly kind: 'attach-sticks';
      }
    | {
        /** Volumes that are created meanwhile vanish, as with a KMS key that may not be used, or end in `error`. */
        readonly kind: 'volume-fails';
        readonly state?: 'deleted' | 'error';
      }
    | {
        /** Sets of snapshots that are started meanwhile end in `error`. */
        readonly kind: 'snapshot-fails';
      }
    | {
        /** Sets of snapshots that are started meanwhile are pending for `ms`. */
        readonly kind: 'slow-snapshot';
        readonly ms: number;
      }
    | {
        /** Commands to nodes never arrive, by `chance` (0 to 1, default 1). */
        readonly kind: 'command-lost';
        readonly chance?: number;
      }
    | {
        /** Commands to nodes arrive `ms` late, by `chance`. Systems Manager gives a command up after its total timeout. */
        readonly kind: 'command-late';
        readonly ms: number;
        readonly chance?: number;
      }
    | {
        /** The clock of one simulated instance, or of all, is `ms` ahead. */
        readonly kind: 'clock-ahead';
        readonly ms: number;
        readonly instance?: string;
      }
    | {
        /** The root disk of one instance, or of all, is full, so that its agent cannot start a command. */
        readonly kind: 'root-disk-full';
        /** How the agent reports the failure; `no-space` by default. */
        readonly reports?: AgentFailureMode;
        readonly instance?: string;
      }
    | {
        /** The boot script of instances that first boot meanwhile, of one image or of all, fails before it starts the software. */
        readonly kind: 'boot-fails';
        readonly image?: string;
      }
    | {
        /**
         * The software of instances that boot meanwhile, of one image or of all, works on its data for `ms` before it serves, as in
         * a migration or a crash recovery. Each boot begins that work again.
         */
        readonly kind: 'slow-start';
        readonly ms: number;
        readonly image?: string;
      }
    | {
        /** Software takes `ms` longer to join its cluster. */
        readonly kind: 'slow-join';
        readonly ms: number;
      }
    | {
        /**
         * EC2's events arrive `ms` late, twice (`ms` apart), never, or shuffled by delays of up to `ms`. With
         * `detailType`, the rule applies to events of that type from any source.
         */
        readonly kind: 'events';
        readonly how: 'late' | 'twice' | 'never' | 'shuffled';
        readonly ms?: number;
        readonly detailType?: string;
      }
  );

export type FaultKind = FaultRule['kind'];

type Field =
  | { readonly is: 'text' }
  | { readonly is: 'number'; readonly from: number; readonly to: number; readonly whole: boolean }
  | { readonly is: 'word'; readonly of: readonly string[] };
type Shape = Readonly<Record<string, Field & { readonly required: boolean }>>;

const AGENT_REPORTS = ['no-space', 'nothing', 'dead-worker'] as const;
export type AgentFailureMode = (typeof AGENT_REPORTS)[number];

/** The maximum read lag. Older states are not kept. */
export const MAX_INJECTED_READ_LAG_MS = 600_000;
const DAY_MS = 86_400_000;

const text = { is: 'text', required: false } as const;
const number = (from: number, to: number, required: boolean, whole = true) =>
  ({ is: 'number', from, to, required, whole }) as const;
const word = (...of: string[]) => ({ is: 'word', of, required: true }) as const;
const market = { is: 'word', of: ['on-demand', 'spot'], required: false } as const;
const duration = number(0, DAY_MS, true);
const calls: Shape = {
  service: { is: 'word', of: SERVICES, required: false },
  operation: text,
  function: { is: 'word', of: FUNCTION_NAMES, required: false },
};

const SHAPES: Readonly<Record<FaultKind, Shape>> = {
  'read-lag': { ms: number(0, MAX_INJECTED_READ_LAG_MS, true), operation: text },
  'stale-read': {
    ms: number(0, MAX_INJECTED_READ_LAG_MS, true),
    operation: text,
    chance: number(0, 1, false, false),
  },
  deny: calls,
  hang: calls,
  rate: {
    perSecond: number(0, 1_000_000, true, false),
    burst: number(1, 1_000_000, false),
    shared: { is: 'word', of: ['service'], required: false },
    ...calls,
  },
  throttle: { service: text, operation: text },
  outage: { service: text },
  'answer-lost': { service: text, operation: text },
  'late-effect': { ms: duration, service: text, operation: text },
  crash: {
    when: word('before', 'after'),
    service: text,
    operation: text,
    call: number(1, 1_000_000, false),
  },
  'empty-page': { operation: text },
  'foreign-resources': {
    snapshots: number(0, 1_000_000, false),
    volumes: number(0, 1_000_000, false),
    instances: number(0, 1_000_000, false),
    pageMs: number(0, 5_000, false),
  },
  'no-capacity': { market, zone: text, subnet: text, instanceType: text },
  'vcpu-quota': { vcpus: number(0, 1_000_000, true), market, family: text },
  deleted: { id: { is: 'text', required: true } },
  'type-refuses-image': { instanceType: { is: 'text', required: true }, image: text },
  'launch-limit': { burst: number(1, 1_000_000, false), perSecond: number(0, 1_000, false, false) },
  partial: { atMost: number(0, 1_000_000, true) },
  'launch-dies': {
    code: { is: 'text', required: true },
    message: text,
    afterMs: number(0, DAY_MS, false),
    subnet: text,
  },
  'checks-never-pass': { status: word('impaired', 'initializing', 'insufficient-data') },
  'slow-boot': { ms: duration },
  'slow-shutdown': { ms: duration },
  'stuck-shutdown': { ms: duration },
  'slow-address-release': { ms: duration },
  'slow-volume-release': { ms: duration },
  'attach-sticks': {},
  'snapshot-fails': {},
  'slow-snapshot': { ms: duration },
  'volume-fails': { state: { is: 'word', of: ['deleted', 'error'], required: false } },
  'command-lost': { chance: number(0, 1, false, false) },
  'command-late': { ms: duration, chance: number(0, 1, false, false) },
  'clock-ahead': { ms: duration, instance: text },
  'root-disk-full': { instance: text, reports: { is: 'word', of: AGENT_REPORTS, required: false } },
  'boot-fails': { image: text },
  'slow-start': { ms: duration, image: text },
  'slow-join': { ms: duration },
  events: {
    how: word('late', 'twice', 'never', 'shuffled'),
    ms: number(0, DAY_MS, false),
    detailType: text,
  },
};

export const FAULT_KINDS: readonly string[] = Object.keys(SHAPES);

const DURATION: Shape = { forMs: number(1, DAY_MS, false) };
const LIMITS: Shape = { times: number(1, 1_000_000, false), ...DURATION };

const isFaultKind = (kind: unknown): kind is FaultKind =>
  typeof kind === 'string' && FAULT_KINDS.includes(kind);

/** Reads one rule from JSON. Gives every mistake, not just the first. */
export function parseFaultRule(
  value: unknown,
): { readonly rule: FaultRule } | { readonly issues: readonly InputIssue[] } {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return { issues: [{ path: '', message: `a fault is an object such as {"kind": "throttle"}` }] };
  }
  const fields: ReadonlyMap<string, unknown> = new Map(Object.entries(value));
  const kind = fields.get('kind');
  if (!isFaultKind(kind)) {
    return { issues: [{ path: 'kind', message: `no fault "${kind}"; known: ${FAULT_KINDS.join(', ')}` }] };
  }
  const shape: Shape = { ...SHAPES[kind], ...(kind === 'deleted' ? DURATION : LIMITS) };
  const issues: InputIssue[] = [];
  for (const key of fields.keys()) {
    if (key !== 'kind' && !(key in shape)) {
      issues.push({
        path: key,
        message: `${kind} has no "${key}"; it has ${Object.keys(shape).join(', ')}`,
      });
    }
  }
  for (const [key, field] of Object.entries(shape)) {
    const given = fields.get(key);
    if (given === undefined) {
      if (field.required) issues.push({ path: key, message: `${kind} needs "${key}"` });
    } else {
      const mistake = mistakeIn(field, given);
      if (mistake) issues.push({ path: key, message: mistake });
    }
  }
  return issues.length > 0 ? { issues } : { rule: value as FaultRule };
}

function mistakeIn(field: Field, given: unknown): string | undefined {
  const quoted = JSON.stringify(given);
  if (field.is === 'text') {
    return typeof given === 'string' && given !== '' ? undefined : `${quoted} is not a string`;
  }
  if (field.is === 'word') {
    return typeof given === 'string' && field.of.includes(given)
      ? undefined
      : `${quoted} is none of ${field.of.join(', ')}`;
  }
  const fits =
    typeof given === 'number' &&
    given >= field.from &&
    given <= field.to &&
    (!field.whole || Number.isInteger(given));
  return fits
    ? undefined
    : `${quoted} is not a ${field.whole ? 'whole ' : ''}number from ${field.from} to ${field.to}`;
}
