import type { Clock } from '../ports/clock.js';
import type { AuditLog, ConfigBucket, StructuredLog } from '../ports/outbox.js';
import type { RandomSource } from '../ports/random.js';

/**
 * Writes one object for each record, in a folder for each day. A failed write is logged with its key, and does not fail
 * the caller.
 */
export const s3AuditLogWriter = (options: {
  readonly bucket: Pick<ConfigBucket, 'write'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Pick<RandomSource, 'id'>;
  readonly log: StructuredLog;
}): AuditLog => ({
  keep: async (kind, record) => {
    const time = new Date(options.clock.now()).toISOString();
    const key = `${kind}/${time.slice(0, 10).replaceAll('-', '/')}/${time}-${options.random.id()}.json`;
    try {
      await options.bucket.write(key, `${JSON.stringify({ time, ...record }, undefined, 2)}\n`);
    } catch (error) {
      options.log.error('a record is missing in the audit bucket', { key, error: String(error) });
    }
  },
});
