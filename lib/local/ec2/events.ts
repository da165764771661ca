import type { Instant } from '../../core/base/ids.js';
import type { InstanceState } from '../../core/member/instance.js';

/** An event as EventBridge delivers it. Plain JSON. EventBridge User Guide, "Events structure". */
export interface Ec2BusEvent {
  readonly version: '0';
  readonly id: string;
  readonly 'detail-type': string;
  readonly source: string;
  readonly account: string;
  /** When the event happened, however late it is delivered, in ISO 8601 to the second. */
  readonly time: string;
  readonly region: string;
  readonly resources: readonly string[];
  readonly detail: Readonly<Record<string, unknown>>;
}

interface Ec2EventType {
  readonly detailType: string;
  readonly detail: (instance: string) => Readonly<Record<string, unknown>>;
}

/** The event for a change of an instance's state (EC2 User Guide, "State change events for your instances"). */
export const instanceStateChangeEvent = (state: InstanceState): Ec2EventType => ({
  detailType: 'EC2 Instance State-change Notification',
  detail: (instance) => ({ 'instance-id': instance, state }),
});

/** The warning that comes two minutes before a Spot interruption (EC2 User Guide, "Spot Instance interruption notices"). */
export const spotInterruptionEvent: Ec2EventType = {
  detailType: 'EC2 Spot Instance Interruption Warning',
  detail: (instance) => ({ 'instance-id': instance, 'instance-action': 'terminate' }),
};

/** The event that recommends replacing a Spot instance (EC2 User Guide, "EC2 instance rebalance recommendations"). */
export const rebalanceRecommendationEvent: Ec2EventType = {
  detailType: 'EC2 Instance Rebalance Recommendation',
  detail: (instance) => ({ 'instance-id': instance }),
};

export const buildEc2Event = (
  { detailType, detail }: Ec2EventType,
  about: {
    readonly instance: string;
    readonly id: string;
    readonly at: Instant;
    readonly account: string;
    readonly region: string;
  },
): Ec2BusEvent => ({
  version: '0',
  id: about.id,
  'detail-type': detailType,
  source: 'aws.ec2',
  account: about.account,
  time: `${new Date(about.at).toISOString().slice(0, 19)}Z`,
  region: about.region,
  resources: [`arn:aws:ec2:${about.region}:${about.account}:instance/${about.instance}`],
  detail: detail(about.instance),
});

export type { Ec2EventType };
