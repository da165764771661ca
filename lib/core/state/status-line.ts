/** The subject of a status line. Code reads this, and never the line's text. */
export interface StatusLineTag {
  /** `skipped`: an action that the plan did not take. `other`: no view treats the line specially. */
  readonly kind: 'booting' | 'waiting' | 'evacuation' | 'rollout' | 'breaker' | 'skipped' | 'other';
  /** The members that a `booting` or `waiting` line counts. */
  readonly count?: number;
  /** The volumes that keep an action from being taken. */
  readonly volumes?: readonly string[];
  /** The line is about members that users have protected, put in standby or detached. */
  readonly aside?: true;
}

/** One difference between a group and its spec. */
export interface StatusLine extends StatusLineTag {
  readonly text: string;
}
