import type { Instant } from '../base/ids.js';

/** A key owner's signature on a document. */
export interface Signature {
  /** The key's fingerprint, as `ssh-keygen -l` prints it. */
  readonly key: string;
  /** The name of the key's owner in the control plane. */
  readonly name: string;
  /** The time of signing, as the signature states it. */
  readonly at: Instant;
}

/**
 * How a revision was admitted where signatures are required. It is empty for a revision that was committed before they were
 * required.
 */
export interface RevisionSignatureInfo {
  readonly signatures?: readonly Signature[];
  /** Why no signatures were required: a template declares the group, or the commit was an emergency. */
  readonly unsigned?: 'template' | 'emergency';
  /** For a rollback that has kept tags or target groups of later revisions: the keys that had signed each of those revisions. */
  readonly keptFrom?: readonly (readonly string[])[];
}

/** The keys that a control plane trusts, and how many of them must sign. */
export interface TrustedSigners {
  readonly threshold: number;
  readonly keys: readonly Pick<Signature, 'key'>[];
}

const signingKeys = ({
  signatures = [],
  unsigned,
  keptFrom = [],
}: RevisionSignatureInfo): readonly (readonly string[])[] => [
  ...(unsigned === 'template' ? [] : [[...new Set(signatures.map(({ key }) => key))].sort()]),
  ...keptFrom,
];

/** Whether every part of a revision has enough signatures of keys that are trusted now. */
export const hasEnoughSignatures = (
  { threshold, keys }: TrustedSigners,
  admission: RevisionSignatureInfo,
): boolean =>
  signingKeys(admission).every(
    (signed) => keys.filter(({ key }) => signed.includes(key)).length >= threshold,
  );

const MAX_INHERITED_SIGNER_SETS = 2;

/**
 * Returns a rollback's signatures together with the signer sets of the other revisions whose values the rollback keeps. If there
 * are too many sets to store, the rollback counts as unsigned.
 */
export const addInheritedSigners = (
  own: RevisionSignatureInfo,
  sources: readonly RevisionSignatureInfo[],
): RevisionSignatureInfo => {
  const sets = new Map(
    [...(own.keptFrom ?? []), ...sources.flatMap(signingKeys)].map((keys) => [keys.join(), keys]),
  );
  for (const keys of signingKeys({ ...own, keptFrom: [] })) sets.delete(keys.join());
  return sets.size === 0
    ? own
    : { ...own, keptFrom: sets.size > MAX_INHERITED_SIGNER_SETS ? [[]] : [...sets.values()] };
};

/** The newest signature of each key, so that signing twice counts once. */
export const newestSignaturePerKey = (signatures: readonly Signature[]): readonly Signature[] => {
  const newest = new Map<string, Signature>();
  for (const signature of signatures)
    if ((newest.get(signature.key)?.at ?? Number.NEGATIVE_INFINITY) < signature.at)
      newest.set(signature.key, signature);
  return [...newest.values()];
};

/** Lists the signers' names for display, such as `ada and bob`. */
export const signerNamesText = (signatures: readonly Signature[]): string => {
  const names = [...new Set(signatures.map(({ name }) => name))];
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
};
