import type { InstanceId, Instant } from '../base/ids.js';
import type { Cause } from '../problem/cause.js';

/** A certificate on a member that was not renewed in time. */
export interface ExpiringCertificate {
  readonly instance: InstanceId;
  /** The certificate's file, such as `own.crt`. */
  readonly name: string;
  readonly endsAt: Instant;
}

/** The expiring certificates that members reported, and which members answered. */
export interface CertificateReports {
  readonly ending: readonly ExpiringCertificate[];
  readonly answered: ReadonlySet<InstanceId>;
}

/** The certificate that expires first. A known one is kept until its member answers without it, or leaves the group. */
export const firstExpiringCertificate = (
  known: ExpiringCertificate | undefined,
  { ending, answered }: CertificateReports,
  isMember: (instance: InstanceId) => boolean,
): ExpiringCertificate | undefined => {
  const silent = known !== undefined && isMember(known.instance) && !answered.has(known.instance);
  // Certificates of non-members are filtered out, because swarm managers also answer the health checks of their workers' group.
  const all = [...(silent ? [known] : []), ...ending.filter(({ instance }) => isMember(instance))];
  return all.sort((one, other) => one.endsAt - other.endsAt)[0];
};

/** Returns the cause for an expiring certificate of kubeadm or Patroni. These need their own steps, so the cause names the file. */
export const certificateExpiryCause = ({ name }: ExpiringCertificate): Cause | undefined =>
  /^(?:kubernetes|patroni)\//.test(name)
    ? { kind: 'certificate-expiring', resource: `/etc/${name}` }
    : undefined;

export const certificateExpiryText = ({ instance, name, endsAt }: ExpiringCertificate): string => {
  const what = {
    'own.crt': 'its certificate',
    'peer.crt': 'its certificate',
    'served.crt': 'the certificate in use',
    'client.crt': "clients' certificate",
    'ca.crt': "the CA's certificate",
    'patroni/member.pem': 'its certificate',
    'patroni/etcd-client.crt': 'its certificate for etcd',
    'patroni/ca.crt': "the CA's certificate",
  }[name];
  return `${what ?? name} on ${instance} ends ${new Date(endsAt).toISOString().replace('.000Z', 'Z')}, and was not renewed`;
};
