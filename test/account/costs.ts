/** What a run uses at most, at AWS's list prices in us-east-1, without free tiers. Other regions cost up to twice as much. */
interface Cost {
  readonly what: string;
  readonly usd: number;
}

/** An hour of t3.micro with a public address and 8 GB of disk. */
const INSTANCE_HOUR = 0.0104 + 0.005 + (8 * 0.08) / 730;

const COSTS: readonly Cost[] = [
  { what: 'three instances for an hour', usd: 3 * INSTANCE_HOUR },
  { what: 'a pet with a volume of 2 GiB for half an hour', usd: 0.5 * (INSTANCE_HOUR + (2 * 0.08) / 730) },
  // 22 alarms at $0.10 and three metrics at $0.30 a month, charged by the hour.
  { what: 'alarms and metrics', usd: (2 * 3.1) / 730 },
  // $1 a month, charged by the hour. A key that awaits its deletion is free.
  { what: 'a KMS key', usd: 2 / 730 },
  { what: 'calls of functions, queues and the table', usd: 0.02 },
];

const FULL_COSTS: readonly Cost[] = [
  { what: 'five instances for an hour and three quarters more', usd: 8.75 * INSTANCE_HOUR },
  {
    what: 'a pet whose volume grows, for a quarter of an hour',
    usd: 0.25 * (INSTANCE_HOUR + (2 * 0.08) / 730),
  },
  {
    what: 'an instance for half an hour, and 10 GiB of snapshots for four hours',
    usd: 0.5 * INSTANCE_HOUR + (4 * 10 * 0.05 + 15 * 0.08) / 730,
  },
  { what: 'a StatefulGroup of four for half an hour', usd: 2 * (INSTANCE_HOUR + 0.08 / 730) },
  { what: 'a load balancer for five hours', usd: 5 * 0.0225 },
  // A t3.small costs $0.0208 an hour. A NAT gateway costs $0.045 for each hour begun and for each GB, and its address $0.005.
  {
    what: "the production page's five instances for an hour",
    usd: 3 * (0.0208 + (28 * 0.08) / 730) + 2 * INSTANCE_HOUR,
  },
  {
    what: 'two members of PostgreSQL and their load balancer for an hour',
    usd: 2 * (0.0208 + (16 * 0.08) / 730) + 0.0225,
  },
  { what: 'three NAT gateways', usd: 3 * (0.045 + 0.005) + 0.045 },
  // AWS Fault Injection Service: ten cents for a minute of an action, and EC2 gives two minutes of notice.
  { what: 'the interruption of a Spot instance', usd: 0.2 },
  { what: 'alarms, metrics and keys for as long', usd: (2 * 3 + 8) / 730 },
];

export const costsOf = (full: boolean): readonly Cost[] => (full ? [...COSTS, ...FULL_COSTS] : COSTS);

export const dollars = (costs: readonly Cost[]): number =>
  Math.ceil(costs.reduce((sum, { usd }) => sum + usd, 0) * 100) / 100;
