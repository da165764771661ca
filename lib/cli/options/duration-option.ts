import { parseDuration } from '../../core/base/duration.js';
import { usageError } from '../failure.js';

/** Validates a duration, which is passed to the API as written. */
export function validateDurationOption(text: string): string {
  if (!parseDuration(text)) throw usageError(`"${text}" is not a duration; give one such as 90s, 30m or 2h`);
  return text;
}
