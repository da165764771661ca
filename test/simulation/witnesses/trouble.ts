import type { RuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';

/** The clocks of functions differ by up to this much. */
export const SKEW_MS = 5_000;

/** A late write or event, the lease of a pass that died, and the next sweep. */
const CALM_MS = 240_000;

/** What a story has really done to its control planes so far. A fault that is set and never strikes is no trouble. */
export class Trouble {
  readonly #now: () => number;
  /** When a control plane was last kept from seeing or acting. */
  lastAt = Number.NEGATIVE_INFINITY;
  /** The newest state of EC2 that any DescribeInstances has shown. Instances that were launched later have never been listed. */
  newestRead = Number.NEGATIVE_INFINITY;
  /** Something has happened that can make a rollout fail. */
  isHarmed = false;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Notes that a control plane is hindered from now on, for so long. */
  note(ms = 0): void {
    this.lastAt = Math.max(this.lastAt, this.#now() + ms);
  }

  /** The control planes have had the time to learn everything and to act on it. */
  get isCalm(): boolean {
    return this.#now() - this.lastAt > CALM_MS;
  }

  /** The same faults, with each one noted that hinders a call, a read or an event. */
  watch(faults: RuleBasedFaultInjector): RuleBasedFaultInjector {
    const noted = <Answer>(answer: Answer, hasStruck: boolean): Answer => {
      if (hasStruck) this.note();
      return answer;
    };
    return {
      ...faults,
      call: (service, operation) => {
        const fault = faults.call(service, operation);
        return noted(fault, (fault.before ?? fault.after ?? fault.postpone) !== undefined);
      },
      attempt: (...call) => {
        const fault = faults.attempt(...call);
        return noted(fault, fault !== undefined);
      },
      readAge: (operation) => {
        const age = faults.readAge(operation);
        if (operation === 'DescribeInstances') this.newestRead = Math.max(this.newestRead, this.#now() - age);
        return noted(age, age > 0);
      },
      commandLost: () => {
        const isLost = faults.commandLost();
        return noted(isLost, isLost);
      },
      commandDelayMs: () => {
        const ms = faults.commandDelayMs();
        if (ms > 0) this.note(ms);
        return ms;
      },
      deliveries: (detailType, own) => {
        const delays = faults.deliveries(detailType, own);
        return noted(delays, delays[0] !== 0);
      },
    };
  }
}
