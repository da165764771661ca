import type { World } from '../world.js';

/** The messages of the alarm topic that are no change of an alarm. */
export const topicMessages = ({ cloud, plane }: World): readonly string[] =>
  cloud.topics
    .published(plane.topic)
    .flatMap(({ subject, message }) => (subject === undefined ? message : []));

/** The titles of the messages of the chat topic. */
export const chatTitles = ({ cloud }: World): readonly string[] =>
  cloud.topics
    .published()
    .flatMap(({ topic, message }) => (topic.includes('chat') ? JSON.parse(message).content.title : []));

export const raisedAlarms = ({ cloud }: World): readonly string[] =>
  cloud.cloudwatch
    .alarms()
    .flatMap(({ state, definition }) => (state === 'ALARM' ? (definition.AlarmName ?? '') : []));
