import { parseBootWaitReason } from '../../core/member/boot-note.js';
import type { HealthReport } from '../../core/member/instance.js';
import type { NodeOutput } from '../../ports/flavor.js';

/**
 * Adds the reason why the member's boot script waits to a report, if the member's health check has printed one. The health stays as
 * it is.
 */
export const addBootWaitReasonToReport = (
  report: HealthReport,
  own: NodeOutput | undefined,
): HealthReport => {
  const note = parseBootWaitReason(own?.stderr);
  return note === undefined || report.health === 'healthy' || report.reason.includes(note)
    ? report
    : { ...report, reason: `${report.reason}; ${note}` };
};
