import type { Counts } from './checks.js';
import type { Rule } from './violation.js';

/** About half of the checks that the fixed seeds make. A new exception that excuses most cases of its rule falls below this. */
const LEAST: Readonly<Partial<Record<Rule, number>>> = {
  slot: 800,
  ceiling: 5_000,
  churn: 3_000,
  token: 3_000,
  ledger: 5_000,
  stranger: 10_000,
  untagged: 2_000,
  budget: 1_000,
  quorum: 100,
  cause: 1_000,
  unknown: 3,
  silent: 3,
  protected: 20,
  standby: 50,
  forgotten: 8,
  evacuated: 100,
  warm: 100,
  deadline: 500,
  unanswered: 300,
  fence: 4_000,
  intent: 4_000,
  revision: 3_000,
  watch: 4_000,
  freeze: 4_000,
  limits: 60,
  growth: 200,
  unread: 10,
  reset: 10,
  step: 20,
  base: 40,
  notice: 1,
  disk: 200,
  zone: 200,
  kept: 6_000,
  listed: 60,
  late: 200,
  format: 100,
  brake: 2_000,
  blame: 60,
  down: 6,
  untried: 10_000,
  load: 1_000,
  describe: 400_000,
  fixpoint: 10_000,
  timer: 10_000,
  accounted: 10_000,
  alarm: 900,
  error: 400,
  event: 20_000,
  liveness: 300,
  rollout: 300,
  leftover: 300,
  stall: 300_000,
};

/** A line for each rule that the fixed seeds have checked too rarely. */
export const tooFewChecks = (counts: Counts): readonly string[] =>
  Object.entries(LEAST).flatMap(([rule, least]) => {
    const { made } = counts[rule as Rule];
    return made < least ? `rule ${rule} was checked ${made} times, and needs ${least}` : [];
  });
