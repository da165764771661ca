export const RULES = {
  'not its own': 'no snapshot is deleted that Holdfast did not take',
  'of another pet': "a pet's expiry deletes no snapshot of another pet",
  manual: 'no manual snapshot is deleted',
  pending: 'no pending snapshot is deleted',
  'among the newest': '`Keep` completed scheduled sets stay',
  'too recent': 'the sets that stay cover `Keep` times `Every`',
  'the last of its disk': 'the last snapshot of a disk stays, unless Holdfast had just launched its instance',
  'too many at once': 'one expiry deletes at most four snapshots of a disk',
  'last set': 'a repair deletes no disk before a snapshot has its last writes',
  loop: 'a loop of repairs leaves no snapshots for ever',
  untouched: 'a restore that fails leaves its pet running',
  reported: '`status` never says "All is well" while a restore is open or has just failed',
  held: 'no restore displaces much more than ten minutes of writes that followed its request outside a freeze',
  whole: 'a pet never starts on a part of a set, or on an empty volume beside its data',
  kept: 'a pet that has served restored data does not return to the replaced data by itself',
} as const;

export type Rule = keyof typeof RULES;

export interface Violation {
  readonly rule: Rule;
  readonly message: string;
}
