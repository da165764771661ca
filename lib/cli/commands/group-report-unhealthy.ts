import { toCamelCaseObject } from '../camel.js';
import type { Command } from '../command.js';
import { usageError } from '../failure.js';

export const reportUnhealthyCommand: Command = {
  name: 'report-unhealthy',
  summary: 'report an instance as unhealthy, so that it is replaced',
  words: [
    { name: 'ID', help: 'the group' },
    { name: 'INSTANCE', help: 'an instance ID or a logical ID' },
  ],
  flags: [
    { flags: '--reason <text>', help: 'what is wrong with it; needed unless --healthy' },
    { flags: '--now', help: 'replace it without waiting for Repair.UnhealthyTimeout' },
    { flags: '--healthy', help: 'withdraw the report; the health check of the flavor applies again' },
  ],
  examples: [
    'holdfast group report-unhealthy web i-0abc --reason "disk is full"',
    'holdfast group report-unhealthy web i-0abc --healthy',
  ],
  run: async (context, given) => {
    const [healthy, now, reason] = [given.flag('healthy'), given.flag('now'), given.text('reason')];
    if (healthy && now)
      throw usageError('--now is for an instance that is to be replaced: leave it or --healthy out');
    if (!healthy && !reason?.trim())
      throw usageError('say what is wrong with the instance: --reason "disk is full"');
    const target = await context.targetToChange();
    const answer = await target.call('Group.SetInstanceHealth', {
      ID: given.word(0),
      Instance: given.word(1),
      HealthStatus: healthy ? 'Healthy' : 'Unhealthy',
      ...(reason === undefined ? {} : { Reason: reason }),
      ...(now ? { ShouldRespectGracePeriod: false } : {}),
      RequestId: context.world.random.id(),
    });
    const named = `${answer.Instance} of group ${answer.ID}`;
    return {
      text: textOf(named, healthy, now, answer.Changed, answer.Waits),
      json: toCamelCaseObject(answer),
    };
  },
};

const textOf = (named: string, healthy: boolean, now: boolean, changed: boolean, waits?: string): string => {
  if (healthy)
    return changed
      ? `Withdrew the report on ${named}: its flavor decides again`
      : `No report exists for ${named}: nothing changed`;
  if (!changed) return `${named} was reported unhealthy before: nothing changed`;
  if (waits !== undefined) return `Reported ${named} unhealthy, but its replacement waits: ${waits}`;
  return `Reported ${named} unhealthy: it is replaced ${now ? 'now' : 'after Repair.UnhealthyTimeout, by default Repair.Grace'}`;
};
