import type { ExpiringCertificate } from '../../core/cluster/certificate.js';
import type { ProbeAnswer } from '../../ports/flavor.js';

/** Matches the line with which the node script `certificates.sh` reports an expiring certificate on standard error. */
const CERTIFICATE_END_NOTE = /^holdfast: certificate (\S{1,64}) ends (\S{20,30})$/gm;

/** The certificates that nodes report as expiring within 14 days. */
export const expiringCertificatesIn = (answer: ProbeAnswer): readonly ExpiringCertificate[] => {
  if (answer.kind === 'several') return answer.answers.flatMap(expiringCertificatesIn);
  if (answer.kind !== 'output') return [];
  return [...answer.byInstance].flatMap(([instance, { stderr }]) =>
    [...stderr.matchAll(CERTIFICATE_END_NOTE)].flatMap(([, name = '', time = '']) => {
      const endsAt = Date.parse(time);
      return Number.isNaN(endsAt) ? [] : [{ instance, name, endsAt }];
    }),
  );
};
