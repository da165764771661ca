import type { Instant } from '../../core/base/ids.js';
import type { Clock } from '../../ports/clock.js';
import { localArnOf, resourceNameOfArn } from '../place.js';

export interface PublishedMessage {
  readonly topic: string;
  readonly subject?: string;
  readonly message: string;
  readonly at: Instant;
}

/** SNS topics without subscriptions. They record messages and notify listeners. */
export interface LocalSnsTopics {
  createTopic(name: string): string;
  publish(nameOrArn: string, message: string, subject?: string): void;
  /** The last 1,000 messages, oldest first. */
  published(nameOrArn?: string): readonly PublishedMessage[];
  onPublish(listener: (published: PublishedMessage) => void): void;
}

const MAX_RECORDED_MESSAGES = 1_000;

export const topicArn = (name: string): string => localArnOf('sns', name);

export function localSnsTopics(clock: Clock): LocalSnsTopics {
  const names = new Set<string>();
  const listeners: ((published: PublishedMessage) => void)[] = [];
  const log: PublishedMessage[] = [];
  return {
    createTopic: (name) => {
      names.add(name);
      return topicArn(name);
    },
    publish: (nameOrArn, message, subject) => {
      const topic = resourceNameOfArn(nameOrArn);
      if (!names.has(topic))
        throw new Error(`no topic "${topic}"; known: ${[...names].join(', ') || 'none'}`);
      const entry = { topic, message, at: clock.now(), ...(subject !== undefined && { subject }) };
      log.push(entry);
      if (log.length > MAX_RECORDED_MESSAGES) log.shift();
      for (const listener of listeners) listener(entry);
    },
    published: (nameOrArn) =>
      log.filter(({ topic }) => nameOrArn === undefined || topic === resourceNameOfArn(nameOrArn)),
    onPublish: (listener) => void listeners.push(listener),
  };
}
