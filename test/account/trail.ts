import type { EventView } from '../../lib/app/api-types.js';

/** Steps of the life, each by when it began and ended. */
export const STEPS = [
  'deploy',
  'first answer',
  'create',
  'replace',
  'roll',
  'scale',
  'secrets',
  'idle',
  'growing pet',
  'filled volume',
  'pending snapshot',
  'hibernation',
  'balanced',
  'balanced loss',
  'spot',
  'interruption',
  'etcd',
  'etcd roll',
  'etcd loss',
  'way back',
  'loss after the way back',
  'upgrade',
  'loss after the upgrade',
  'stateful',
  'stateful shrink',
  'protection',
  'protected removal',
  'protection ends',
  'stateful removal',
  'stop protection',
  'full disk',
  'destroy',
  'volume',
  'volume loss',
  'volume reboot',
  'volume growth',
  'snapshot',
  'restore',
  'production',
  'remove',
] as const;
export type Step = (typeof STEPS)[number];

/** An event as EventBridge delivered it into our queue. */
export interface Delivered {
  /** When the queue got it, in milliseconds. */
  readonly at: number;
  readonly event: Readonly<Record<string, unknown>>;
}

/** A line of a stack's history. */
export interface StackEvent {
  readonly resource: string;
  readonly status: string;
  readonly reason: string;
}

/** Everything that a run saw; what it means is judged afterwards. Times are in milliseconds since 1970. */
export interface Trail {
  readonly steps: Partial<Record<Step, { readonly from: number; readonly to?: number }>>;
  /** Steps that failed, in the words of the error. */
  readonly failures: readonly { readonly step: string; readonly error: string }[];
  /** The parts that the account denies. */
  readonly skipped: readonly { readonly step: string; readonly why: string }[];
  readonly delivered: readonly Delivered[];
  /** Of EC2's events: how long after its arrival DescribeInstances showed the state. */
  readonly readsBehindMs: readonly number[];
  /** How long after it ran an instance passed its status checks. */
  readonly checksMs: readonly number[];
  /** What Holdfast wrote down of its groups. */
  readonly history: readonly EventView[];
  readonly stackEvents: readonly StackEvent[];
  /** Answers to single questions, by name. */
  readonly answers: Readonly<Record<string, string | number>>;
}

type Open<T> = { -readonly [K in keyof T]: T[K] extends readonly (infer Item)[] ? Item[] : T[K] };

/** A trail while it is made. */
export type Recorder = Omit<Open<Trail>, 'steps' | 'answers'> & {
  readonly steps: Partial<Record<Step, { from: number; to?: number }>>;
  readonly answers: Record<string, string | number>;
};

export const newTrail = (): Recorder => ({
  steps: {},
  failures: [],
  skipped: [],
  delivered: [],
  readsBehindMs: [],
  checksMs: [],
  history: [],
  stackEvents: [],
  answers: {},
});
