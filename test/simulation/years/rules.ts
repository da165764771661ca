export const RULES = {
  service:
    'a cluster keeps two serving members and the web group both, and a failed host is repaired within 30 minutes',
  data: 'the clusters keep their identity, their members and their volumes, and their backups are recent',
  snapshots: 'the server has a recent completed snapshot, keeps as many as declared, and older ones expire',
  calm: 'all work ends within two hours, no call is denied, no error is logged, and `status` says that all is well',
  images: 'members run a recent image, within their `Lifetime` and replaced only in their window',
  commands: 'deployments and rollbacks have the effect that the manual promises',
  growth: "the calls of a sweep and the size of a group's item do not grow",
  'silent repair': 'a group whose image is deregistered sends a message within 70 minutes',
  'silent refresh': 'a group that misses its refreshes sends a message, and repeats it',
  needless: 'no other message reaches the alarm topic',
} as const;

export type Rule = keyof typeof RULES;

/** Ends the story, because later months would only repeat it. */
export class Violation extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, message: string) {
    super(message);
    this.rule = rule;
  }
}

export function check(rule: Rule, holds: unknown, message: string): asserts holds {
  if (!holds) throw new Violation(rule, message);
}
