/** Every exception of the rule `service`, with the words of docs/start/limits.md that tell users of it. A test checks that they are there. */
export const SERVICE_LIMITS = {
  /** Ends when the freeze or the evacuation expires. */
  held: 'during a freeze, an evacuation or a hook',
  /** Ends four minutes after the last failed call, stale read or lost event. */
  hindered: "AWS fails Holdfast's calls",
  /** Ends when the tag is back. */
  untagged: 'has lost a tag',
  /** Ends when the instance answers, or another check fails. */
  silent: 'Members of unknown health',
  /** Ends that long after the last launch that may have failed. A full quota is such a fault. */
  retry: 'the grace plus 25 minutes',
  /** Ends when all instances have the declared config. */
  growth: 'A larger size can wait for a rollout',
  /** Ends like any loss, counted from the termination, and whenever fewer than the minimum available serve. */
  booting: 'a rollout can replace an outdated stand-in that is still booting',
  /** A rollout keeps its `MaxSurge` during a drain. Ends as `booting` does. */
  draining: 'drain a failed member before it launches the successor',
} as const;
