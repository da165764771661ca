import type { Instant } from '../../../core/base/ids.js';
import { certificateExpiryText, firstExpiringCertificate } from '../../../core/cluster/certificate.js';
import { groupEvent } from '../../../core/group/group-event.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { publishEvents } from '../../publish-events.js';
import type { PassState } from '../pass-state.js';

/** The member certificate that is about to expire. A pass that ran no health check keeps the previous value. */
export const expiringCertificateStatus = ({
  group,
  records,
  probed,
}: PassState): Pick<GroupStatus, 'certificate'> => {
  if (group.watch !== 'watched') return {};
  const members = new Set(records.filter(isLiveMember).map(({ id }) => id));
  const reported = probed?.certificates ?? { ending: [], answered: new Set() };
  const certificate = firstExpiringCertificate(group.status.certificate, reported, (id) => members.has(id));
  return certificate === undefined ? {} : { certificate };
};

/** Publishes one event when the first certificate is about to expire, and one when none is any more. */
export const publishCertificateEvents = async (
  { runtime, group }: PassState,
  { certificate }: GroupStatus,
  now: Instant,
): Promise<void> => {
  const before = group.status.certificate;
  if ((before === undefined) === (certificate === undefined) || group.watch !== 'watched') return;
  const event =
    certificate === undefined
      ? groupEvent(now, 'cluster.certificate-renewed', group.id, 'no certificate expires within 14 days')
      : groupEvent(now, 'cluster.certificate-ending', group.id, certificateExpiryText(certificate), {
          instance: certificate.instance,
        });
  await publishEvents(runtime, [event]);
};
