/** The times that stand for AWS in tests, simulations and benches. We measured none of them there. */
export const AWS_TIMINGS = {
  /** The default of `deregistration_delay.timeout_seconds` (Elastic Load Balancing User Guide, "Target group attributes"). */
  drainSeconds: 300,
  /** Users report three to five minutes for EC2's status checks (ansible-collections/amazon.aws, pull request 481). */
  checksMs: 180_000,
  /** Users report three to five minutes for a Network Load Balancer (kubernetes-sigs/aws-load-balancer-controller, issue 1834). */
  registrationMs: 180_000,
  /** An assumption for a boot script that installs packages. */
  installMs: 60_000,
} as const;

/**
 * How EC2 treats a dead machine. One public drill stopped an m7i.large after a kernel panic (github.com/RadiumGu/gaming-ec2-healthcheck,
 * reports D1 and D8). That a termination behaves like a stop, and a failed host like a dead kernel, is assumed.
 */
export const DEAD_MACHINE = { deadCheckMs: 255_000, deadShutdownMs: 252_000, powerOffMs: 12_000 } as const;
