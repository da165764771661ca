export const RULES = {
  stuck: 'a rollback fails only to keep a role or a declared launch template, and then only once',
  role: "no cleanup takes a running instance's role or a declared launch template without the user's consent",
  undo: 'a rollback undoes all that it can, and waits for its instances',
  told: 'status says that a rollback has left a group different from its template, until the next commit',
  wait: 'a request waits only for what it can bring about',
  sound: 'a deployment succeeds if nothing stands in its way',
  repair: 'a later deployment repairs every group',
  destroy: 'a destroy, and the rollback of a creation, succeed and leave no instance',
  data: 'no volume, no shard and no earlier member of a protected group is lost',
  protect: 'a deployment that lacks a protected group fails, and deletes no resource and no instance',
  reach: 'the CLI reaches the control plane during an operation',
  steps: 'a step of status that edits a group works, and says to change its stack',
  ca: "a cluster's CA survives, unless the plan says that it is deleted",
  members: 'group diff names the members that leave and come, and the volumes that stay behind',
  rehearsal:
    'cloud deploy --pretend prints plans, commits nothing, and warns exactly if an address is in use',
  alias: "the leader's record points to its load balancer's plain name",
} as const;

export type Rule = keyof typeof RULES;

/** What a run counts, besides the rules that it breaks. */
export const COUNTED = {
  rollback: 'an update was rolled back',
  refused: 'a deployment lacked a protected group',
  spared: 'a rollback failed to keep a role or a launch template',
  kept: 'a rollback kept a key',
  moved: "the rollback of a moved InstanceGroup took its instances' role, which is a known limit",
  'new ca': 'a deployment deleted a CA',
  'second repair': 'the repair needed a second deployment',
} as const;

export type Counted = keyof typeof COUNTED;
