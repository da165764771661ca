import { signerNamesText } from '../../core/access/signature.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { CommitOrigin } from './origin.js';
import { newestSignatureTime } from './require-signed.js';

/** Describes a commit's signers or emergency exemption, for its event. */
export const signersOrExemptionText = ({ again, admission = {} }: CommitOrigin): string => {
  if (again) return '';
  if (admission.unsigned === 'emergency') return ', without signatures in an emergency';
  return admission.signatures?.length ? `, signed by ${signerNamesText(admission.signatures)}` : '';
};

/** Returns the change that stores the time of the newest signature which the group has accepted. That time never decreases. */
export const changeToStoreSignatureTime = (
  record: GroupRecord | undefined,
  origin: CommitOrigin,
): Pick<GroupRecord, 'signedAt'> => {
  const newest = newestSignatureTime(origin);
  return newest === undefined ? {} : { signedAt: Math.max(newest, record?.signedAt ?? newest) };
};

/**
 * Returns the S3 sequencers to store for an upload, against which later uploads of the same file or of its signature file are
 * ordered.
 */
export const uploadSequencers = (
  record: GroupRecord | undefined,
  { key, sequencer, bySignature }: NonNullable<CommitOrigin['upload']>,
): Omit<NonNullable<GroupRecord['upload']>, 'allocation'> => {
  const last = record?.upload?.key === key ? record.upload : undefined;
  if (bySignature) return { key, sequencer: last?.sequencer ?? '', signature: sequencer };
  return { key, sequencer, ...(last?.signature === undefined ? {} : { signature: last.signature }) };
};
