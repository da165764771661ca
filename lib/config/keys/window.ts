import * as z from 'zod';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { MaintenanceWindow } from '../../core/spec/group-spec.js';
import type { DocumentPath } from '../../core/text/issue-path.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import { KEY_DEFAULTS } from '../default-values.js';
import { durationSeconds, nonZeroDurationSchema } from '../values.js';
import { cronExpressionError } from './cron.js';
import type { KeyRules } from './key-rules.js';
import { invalidTimeZoneMessage, isKnownTimeZone, timeZoneMistake } from './time-zone.js';

const cronSchema = z.string().superRefine((cron, context) => {
  const problem = cronExpressionError(cron);
  if (problem !== undefined) context.addIssue({ code: 'custom', message: problem });
});

/** The keys that maintenance windows and schedules share. */
export const windowKeySchemas = {
  Cron: cronSchema.meta({
    description: 'When the window opens: minute, hour, day of month, month and day of week',
    shape: 'cron expression',
    examples: ['0 2 * * SAT-SUN'],
  }),
  Duration: nonZeroDurationSchema
    .meta({ description: 'Length of the window, in elapsed time', absent: 'none: Until', examples: ['3h'] })
    .optional(),
  Until: cronSchema
    .meta({
      description: 'When the window closes, instead of Duration',
      shape: 'cron expression',
      absent: 'none: Duration',
      examples: ['0 7 * * MON'],
    })
    .optional(),
  TimeZone: z
    .string()
    .refine(isKnownTimeZone, { error: ({ input }) => invalidTimeZoneMessage(String(input)) })
    .meta({
      description: 'Time zone of Cron and Until',
      shape: 'IANA time zone',
      default: KEY_DEFAULTS.Window.TimeZone,
      examples: ['Europe/Berlin'],
    })
    .optional(),
};

type Window = z.infer<z.ZodObject<typeof windowKeySchemas>>;

export const toMaintenanceWindow = ({ Cron, Duration, Until, TimeZone }: Window): MaintenanceWindow => ({
  cron: Cron,
  durationSeconds: durationSeconds(Duration ?? '0s'),
  ...(Until === undefined ? {} : { until: Until }),
  timeZone: TimeZone ?? KEY_DEFAULTS.Window.TimeZone,
});

const mistakes = (properties: JsonObject): readonly DocumentMistake[] =>
  windowsOf(properties).flatMap(({ window: { Duration, Until }, path }) => {
    if (Duration === undefined && Until === undefined)
      return [{ path, message: 'must have a Duration, such as "3h", or an Until, such as "0 7 * * MON"' }];
    return Duration !== undefined && Until !== undefined
      ? [
          {
            path: [...path, 'Until'],
            message: 'must not be set together with Duration; remove one of the two',
          },
        ]
      : [];
  });

/** Reports time zones that IANA does not list. It applies only to new commits, because stored specs may have such zones. */
const newMistakes = (properties: JsonObject): readonly DocumentMistake[] =>
  windowsOf(properties).flatMap(({ window: { TimeZone: zone }, path }) => {
    const message = typeof zone === 'string' && isKnownTimeZone(zone) ? timeZoneMistake(zone) : undefined;
    return message === undefined ? [] : [{ path: [...path, 'TimeZone'], message }];
  });

/** Every window and schedule in the properties, with its path. */
const windowsOf = ({ Updating, Scaling }: JsonObject): readonly WindowAt[] => [
  ...windowsIn(Updating, 'Updating', 'MaintenanceWindows'),
  ...windowsIn(Scaling, 'Scaling', 'Schedules'),
];

interface WindowAt {
  readonly window: JsonObject;
  readonly path: DocumentPath;
}

const windowsIn = (part: Json | undefined, name: string, key: string): readonly WindowAt[] => {
  const windows = isJsonObject(part) ? part[key] : undefined;
  if (!Array.isArray(windows)) return [];
  return windows.flatMap((window: Json, index) =>
    isJsonObject(window) ? [{ window, path: [name, key, index] }] : [],
  );
};

export const windowRules: KeyRules = { mistakes, newMistakes };
