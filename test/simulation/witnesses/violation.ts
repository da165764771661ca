/** A broken rule. */
export interface Violation {
  /** The rule's short name. A story is reduced only while it breaks the same rule. */
  readonly rule: Rule;
  readonly message: string;
  /** Milliseconds after the start. */
  readonly at: number;
}

export const RULES = {
  slot: "a pet's slot never has two live instances",
  ceiling: 'there are never more instances than declared plus the surge',
  churn: 'instances are not launched and terminated again and again',
  token: 'an order never yields more instances than it requested',
  ledger: 'nothing is launched or terminated without an order on the ledger',
  stranger: 'no unmanaged resource is touched',
  untagged: 'no instance that lacks one of its two tags is terminated, started, stopped or given a volume',
  budget: 'voluntary disruption stays within the budget',
  quorum: 'Holdfast never breaks a quorum',
  cause: 'nothing is terminated without a cause in the world or a command',
  unknown: 'no member is terminated because its health check has no answer',
  traffic: 'no healthy member is terminated while its target group sends it traffic, unless a user names it',
  undo: "a stack's rollback leaves the document that its update found",
  silent: 'named silent members are terminated one at a time, after a stand-in or beside a healthy majority',
  protected:
    'no protected member is terminated for a scale-in, a rollout, its age or a rebalance recommendation',
  standby: 'no member in standby is terminated',
  forgotten: 'nothing stays set aside for longer than a user asked',
  evacuated:
    'nothing is launched into an evacuated zone, and no member leaves one before its stand-in is in service',
  warm: 'only warm members of the wanted config are started, and no instance in service is stopped',
  deadline: 'no termination waits for a hook beyond its deadline',
  unanswered: 'no member is in service before its hook was answered',
  gate: 'no rollout terminates a member in service while one of its alarms is not OK, or outside its window',
  drain:
    'a member in service gets its stop command before its termination, unless its rollout skips the drain',
  protect: 'a group with Protect is neither destroyed nor made smaller',
  image: 'a group with ImagesFrom takes no image that the other group has not run for long enough',
  joint: 'a commit of several groups reaches all of them or none',
  unsigned:
    'where documents need signatures, only the emergency role commits without, and only in an emergency',
  fallback: 'no more on-demand instances take the place of Spot than Spot.Fallback allows',
  fence: 'no order is written by a superseded holder of the lease',
  intent: 'no order is written for a superseded intent',
  revision: 'no launch is ordered for a superseded revision',
  watch: 'no order is written for a group that is not watched',
  freeze: 'no order is written for a frozen group',
  limits: 'a size that changes by itself stays within its limits',
  growth: 'a group grows for its load, its limits or a user, never for a surge, a rollout or a commit',
  unread: 'no group scales in because its load could not be read',
  reset: 'a group scales in only when fewer instances were enough for long, and no commit resets its size',
  step: 'a group that scales in terminates no more instances at once than the budget allows',
  base: 'no Spot instance is ordered before the on-demand base is complete, while on-demand has capacity',
  notice:
    'the minimum available is in service when EC2 reclaims a warned instance, if other pools have capacity',
  disk: 'no instance is launched for a volume while another may write to it',
  zone: 'no instance is launched in another zone than that of its volumes',
  expected: 'no member counts as having lost a volume that its boot script does not mount',
  given: 'no instance gets a volume that its boot script does not mount',
  kept: 'no volume leaves the record, or gets another in its place, without a command, and a pet keeps its newest snapshot',
  listed: 'no member leaves the list of its cluster while its disk comes back with another instance',
  late: 'no command changes a node long after it was sent',
  format: 'no disk is formatted again once a healthy member has had it',
  power: "only a pet's overdue termination is forced, and no machine that answers loses its power",
  brake:
    'unlisted instances, repeated recommendations, reclaimed boots and mass failures slow down replacements',
  blame: 'a wait that Holdfast imposes is no failure of a rollout',
  down: 'a group whose last good revision could be healthy does not stay down',
  heal: 'a group with a permitted launch that works is healed, whatever else fails in its account',
  service: 'whenever a new instance would work, cattle make up for each lost instance within eight minutes',
  converged: 'a group whose instances are all in service and up to date converges, with or without spares',
  spare: 'a spare stays in service until the refill of its place is healthy',
  zones: 'stand-ins leave the zones even',
  outage: 'cattle get stand-ins for a failing zone and for halted members, and grow under an open breaker',
  surplus: 'a smaller size applies within three minutes, apart from launched stand-ins, or a wait says why',
  rest: 'once faults, commands and changes of load have ended, launches stop',
  losses: 'a group that keeps losing young instances for an hour has a problem in its status',
  untried: 'a revision that never had a healthy instance is no success without "untried"',
  load: 'a size follows its load within three minutes, unless the status names what holds it',
  describe: "what describe says agrees with the cloud's own records",
  fixpoint: 'after a pass that asks for no immediate wake, a second plan changes nothing',
  timer: 'without new input, no plan acts or changes its problems before its timer',
  accounted: 'every member that is due, and every empty place, has an action or a wait',
  poke: 'waking an idle group changes neither the cloud nor its status',
  alarm: 'while the cause of an alarm about groups or uploads lasts, status has an entry for it',
  error: 'nothing fails with an unexpected error',
  event: 'everything refused or failed leaves an event, with its reason',
  liveness: 'when the faults stop, every group converges',
  rollout: 'every rollout ends',
  leftover: 'no resource is orphaned',
  stall: 'virtual time advances',
} as const;

export type Rule = keyof typeof RULES;

/** Whether a rule is about what users get and are told, or is a law. Both would end the story of many a mutant before its own rule does. */
export const isOutcome = (rule: Rule): boolean =>
  [
    'blame',
    'down',
    'heal',
    'outage',
    'surplus',
    'losses',
    'untried',
    'load',
    'describe',
    'fixpoint',
    'timer',
    'accounted',
    'poke',
    'alarm',
  ].includes(rule);
