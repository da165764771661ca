import type { Instant } from '../core/base/ids.js';
import type { FunctionName } from '../core/deployment.js';

export interface FailingFunction {
  readonly name: FunctionName;
  readonly since: Instant | undefined;
}

/** The alarms on the errors of this control plane's functions. */
export interface FunctionAlarms {
  raised(): Promise<readonly FailingFunction[]>;
}

/** The SNS topic to which this control plane's alarms are sent. */
export interface AlarmTopicReader {
  readonly arn: string;
  /** The number of confirmed subscriptions; `undefined` if SNS does not state it. */
  confirmedSubscriptions(): Promise<number | undefined>;
}
