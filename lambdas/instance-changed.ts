import {
  type Ec2InstanceEvent,
  handleInstanceEvent,
  type InstanceEventRuntime,
} from '../lib/app/instance-changed.js';
import { instanceEventSchema } from '../lib/config/requests/lambda-events.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { newsRuntime } from './runtime.js';

/** Turns an EC2 event into a wake of the instance's group. */
export const task = (runtime: InstanceEventRuntime) =>
  recorded(
    runtime,
    'instance-changed',
    async (input: unknown): Promise<string> => handleInstanceEvent(runtime, newsOf(input)),
  );

const newsOf = (input: unknown): Ec2InstanceEvent => {
  const event = instanceEventSchema.parse(input);
  const common = { instance: event.detail['instance-id'], time: event.time };
  switch (event['detail-type']) {
    case 'EC2 Instance State-change Notification':
      return { ...common, kind: 'state', state: event.detail.state };
    case 'EC2 Spot Instance Interruption Warning':
      return { ...common, kind: 'interruption' };
    case 'EC2 Instance Rebalance Recommendation':
      return { ...common, kind: 'advice' };
  }
};

export const handler = once(() => task(newsRuntime(process.env)));
