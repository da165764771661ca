import type { Colorizer, TextStyle } from '../render/paint.js';
import type { DoctorFinding, DoctorStatus } from './finding.js';

const STYLES: Readonly<Record<DoctorStatus, TextStyle>> = {
  ok: 'good',
  warning: 'doubtful',
  failed: 'bad',
  'not checked': 'faint',
};

/** A line for each finding, never wrapped, so that its commands can be copied; then the totals. */
export function doctorReportText(
  region: string,
  findings: readonly DoctorFinding[],
  paint: Colorizer,
): string {
  const totals = Object.keys(STYLES).flatMap((status) => {
    const { length } = findings.filter((it) => it.status === status);
    return length === 0 ? [] : [`${length} ${status}${status === 'warning' && length > 1 ? 's' : ''}`];
  });
  return [
    ...findings.map(
      ({ status, subject, message }) => `${paint(STYLES[status], status.padEnd(11))}  ${subject}: ${message}`,
    ),
    '',
    `${region}: ${totals.join(', ')}`,
  ].join('\n');
}
