import { truncatedListText } from '../text/first-of.js';
import type { InstanceRecord } from './instance.js';

const MAX_QUOTED_ANSWERS = 3;

/** Quotes the reasons that the members' health checks gave. Members that give the same answer share one quotation. */
export const healthAnswersText = (members: readonly InstanceRecord[]): string => {
  const reasons = [...new Set(members.map(({ healthReason }) => healthReason))];
  const quotes = reasons.slice(0, MAX_QUOTED_ANSWERS).map((reason) => {
    const ids = members.flatMap(({ id, healthReason }) => (healthReason === reason ? id : []));
    return `${truncatedListText(ids, MAX_QUOTED_ANSWERS)}: ${reason}`;
  });
  return [...quotes, ...(reasons.length > MAX_QUOTED_ANSWERS ? ['and other answers'] : [])].join('; ');
};
