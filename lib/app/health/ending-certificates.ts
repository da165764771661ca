import type { EndingCertificate } from '../../core/cluster/certificate.js';
import type { ProbeAnswer } from '../../ports/flavor.js';

/** The line that `certificates.sh` writes to standard error. */
const ENDS = /^holdfast: certificate (\S{1,64}) ends (\S{20,30})$/gm;

/** The certificates that nodes report as expiring within 14 days. */
export const endingCertificates = (answer: ProbeAnswer): readonly EndingCertificate[] => {
  if (answer.kind === 'several') return answer.answers.flatMap(endingCertificates);
  if (answer.kind !== 'output') return [];
  return [...answer.byInstance].flatMap(([instance, { stderr }]) =>
    [...stderr.matchAll(ENDS)].flatMap(([, name = '', time = '']) => {
      const endsAt = Date.parse(time);
      return Number.isNaN(endsAt) ? [] : [{ instance, name, endsAt }];
    }),
  );
};
