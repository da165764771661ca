import {
  hasEnoughSignatures,
  newestSignaturePerKey,
  type RevisionSignatureInfo,
  type Signature,
  signerNamesText,
} from '../../core/access/signature.js';
import { NotSignedError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { signatureInfoOfRevision } from '../../core/revision/history.js';
import type { DocumentSigners } from '../../ports/document-signers.js';
import type { Runtime } from '../runtime.js';
import type { CommitOrigin } from './origin.js';

/**
 * The signature check that every commit passes, whatever its origin. A document needs `threshold` signatures, each newer than the
 * last that the group accepted, which prevents the replay of an old document. A document that changes nothing needs no newer
 * signatures. @returns what is missing; `undefined` when nothing is.
 */
export const missingSignatures = (
  { signers }: Pick<Runtime, 'signers'>,
  record: Pick<GroupRecord, 'id' | 'signedAt'> | undefined,
  { again, admission = {}, rejected = [] }: CommitOrigin,
  changed: boolean,
  rollback?: string,
): string | undefined => {
  if (signers === undefined || again || admission.unsigned !== undefined) return undefined;
  const { signatures = [] } = admission;
  const lack = signatureShortfall(signers, { signatures, rejected });
  if (lack !== undefined) return lack;
  const since = record?.signedAt ?? Number.NEGATIVE_INFINITY;
  const newer = trustedSignatures(signers, signatures).filter(({ at }) => at > since);
  if (newer.length >= signers.threshold || !changed) return undefined;
  const old = trustedSignatures(signers, signatures).filter(({ at }) => at <= since);
  return `group "${record?.id}" has accepted a document that was signed at ${isoTime(since)}, and ${signerNamesText(old)} signed this one no later: if it is meant all the same, sign it again${rollback === undefined ? '' : `; ${rollback}`}`;
};

const isoTime = (at: Instant): string => new Date(at).toISOString().replace('.000Z', 'Z');

/** One signature for each key that is still trusted. */
const trustedSignatures = (
  { keys }: DocumentSigners,
  signatures: readonly Signature[],
): readonly Signature[] =>
  newestSignaturePerKey(signatures.filter((signature) => keys.some(({ key }) => key === signature.key)));

/** Describes the signatures that a document lacks, regardless of its groups; `undefined` when it has enough. */
export const signatureShortfall = (
  signers: DocumentSigners,
  {
    signatures,
    rejected,
  }: { readonly signatures: readonly Signature[]; readonly rejected: readonly string[] },
): string | undefined => {
  const { threshold, keys } = signers;
  const by = trustedSignatures(signers, signatures);
  if (by.length >= threshold) return undefined;
  const needed = `${threshold === 1 ? '1 signature' : `${threshold} signatures`} of ${keys.map(({ name }) => name).join(', ')}`;
  const has = by.length === 0 ? 'none' : `${by.length === 1 ? 'that' : 'those'} of ${signerNamesText(by)}`;
  return [`a document needs ${needed}, and this has ${has}: run holdfast group sign FILE`, ...rejected].join(
    '; ',
  );
};

/** @throws {NotSignedError} for the first proposal that lacks signatures. */
export const requireProposalsSigned = (proposals: readonly { readonly unsigned?: string }[]): void => {
  const first = proposals.find(({ unsigned }) => unsigned !== undefined);
  if (first?.unsigned !== undefined) throw new NotSignedError(first.unsigned);
};

/**
 * Checks that an old revision's signatures still meet the threshold, so that it may be restored. This blocks revisions that were
 * signed with a stolen key, committed in an emergency, or committed before signing was required.
 * @throws {NotSignedError}
 */
export const requireRevisionStillSigned = (
  runtime: Pick<Runtime, 'signers' | 'unsigned'>,
  record: Pick<GroupRecord, 'id' | 'history'>,
  number: number,
): void => {
  const { signers } = runtime;
  if (signers === undefined || isRevisionStillSigned(runtime, record, number)) return;
  const by = trustedSignatures(signers, signatureInfoOfRevision(record, number).signatures ?? []);
  const few = by.length === 0 ? 'no signature that counts' : `only that of ${signerNamesText(by)}`;
  const has = by.length < signers.threshold ? few : 'tags or target groups with too few signatures';
  throw new NotSignedError(
    `revision ${number} of group "${record.id}" has ${has} today, and needs ${signers.threshold}: write it to a file by holdfast group inspect ${record.id} --revision ${number}, and commit that, signed; or name a signed revision: holdfast group rollback ${record.id} REVISION`,
  );
};

export const isRevisionStillSigned = (
  runtime: Pick<Runtime, 'signers' | 'unsigned'>,
  record: Pick<GroupRecord, 'history'>,
  number: number,
): boolean => areStoredSignaturesStillValid(runtime, signatureInfoOfRevision(record, number));

export const areStoredSignaturesStillValid = (
  { signers, unsigned }: Pick<Runtime, 'signers' | 'unsigned'>,
  admission: RevisionSignatureInfo,
): boolean => signers === undefined || unsigned !== undefined || hasEnoughSignatures(signers, admission);

/** The time of the commit's newest signature; `undefined` if it brings none. */
export const newestSignatureTime = ({ again, admission }: CommitOrigin): Instant | undefined =>
  again || !admission?.signatures?.length ? undefined : Math.max(...admission.signatures.map(({ at }) => at));
