import type { Instant } from '../base/ids.js';

/** A key owner's signature on a document. */
export interface Signature {
  /** The key's fingerprint, as `ssh-keygen -l` prints it. */
  readonly key: string;
  /** The name of the key's owner in the control plane. */
  readonly name: string;
  /** When, as the signature itself says. */
  readonly at: Instant;
}

/** How a revision was admitted where signatures are required. Empty for a revision from before they were. */
export interface Admission {
  readonly signatures?: readonly Signature[];
  /** No signatures were asked for: a template declares it, or it was an emergency. */
  readonly unsigned?: 'template' | 'emergency';
}

/** The newest signature of each key, so that signing twice counts once. */
export const oneForEachKey = (signatures: readonly Signature[]): readonly Signature[] => {
  const newest = new Map<string, Signature>();
  for (const signature of signatures)
    if ((newest.get(signature.key)?.at ?? Number.NEGATIVE_INFINITY) < signature.at)
      newest.set(signature.key, signature);
  return [...newest.values()];
};

/** For people: `ada and bob`. */
export const signedBy = (signatures: readonly Signature[]): string => {
  const names = [...new Set(signatures.map(({ name }) => name))];
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
};
