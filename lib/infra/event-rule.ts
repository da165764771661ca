import type { Duration } from 'aws-cdk-lib';
import { type EventPattern, Rule, type Schedule } from 'aws-cdk-lib/aws-events';
import { LambdaFunction } from 'aws-cdk-lib/aws-events-targets';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import type { EventTrigger } from '../core/deployment.js';

/** EventBridge's retry policy for a target, and its dead-letter queue. */
export interface EventDeliveryPolicy {
  readonly deadLetters: IQueue;
  readonly maxEventAge: Duration;
  readonly retries: number;
}

/** Converts a trigger's pattern to the CDK's property names. */
const patternOf = ({ name, pattern }: EventTrigger): EventPattern => {
  const { source, 'detail-type': detailType, detail, ...others } = pattern;
  const unknown = Object.keys(others);
  if (unknown.length > 0) throw new Error(`the pattern of ${name} has "${unknown[0]}": add it to patternOf`);
  return {
    ...(Array.isArray(source) ? { source } : {}),
    ...(Array.isArray(detailType) ? { detailType } : {}),
    ...(typeof detail === 'object' && detail !== null ? { detail } : {}),
  };
};

const targetOf = (target: IFunction, delivery: EventDeliveryPolicy) =>
  new LambdaFunction(target, {
    deadLetterQueue: delivery.deadLetters,
    maxEventAge: delivery.maxEventAge,
    retryAttempts: delivery.retries,
  });

export const eventRule = (
  scope: Construct,
  trigger: EventTrigger,
  target: IFunction,
  delivery: EventDeliveryPolicy,
): Rule =>
  new Rule(scope, trigger.name, { eventPattern: patternOf(trigger), targets: [targetOf(target, delivery)] });

export const scheduleRule = (
  scope: Construct,
  id: string,
  schedule: Schedule,
  target: IFunction,
  delivery: EventDeliveryPolicy,
): Rule => new Rule(scope, id, { schedule, targets: [targetOf(target, delivery)] });
