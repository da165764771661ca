import { type RevisionSignatureInfo, signerNamesText } from '../../core/access/signature.js';
import { RefusedError } from '../../core/base/errors.js';
import type { Runtime } from '../runtime.js';
import type { CommitOrigin } from './origin.js';
import { signatureShortfall } from './require-signed.js';

/** The signatures of `web.yaml` are in `web.yaml.sig`. */
export const SIGNATURE_FILE_SUFFIX = '.sig';

/** Maps the upload of a signature file to the signed file, which is then processed again. */
export const redirectSignatureUpload = (
  { signers }: Pick<Runtime, 'signers'>,
  upload: ConfigUpload,
): ConfigUpload =>
  signers === undefined || upload.kind === 'deleted' || !upload.key.endsWith(SIGNATURE_FILE_SUFFIX)
    ? upload
    : {
        key: upload.key.slice(0, -SIGNATURE_FILE_SUFFIX.length),
        sequencer: upload.sequencer,
        kind: 'created',
        bySignature: true,
      };

interface SignatureCheck {
  readonly origin: Pick<CommitOrigin, 'admission' | 'rejected'>;
  /** Describes the signatures that the file still lacks before it may be committed. */
  readonly lack?: string;
  /**
   * A signature is authentic, but names another control plane or a future time. The file is then refused instead of waiting for
   * more signatures.
   */
  readonly misused: boolean;
}

/** Verifies an uploaded file's signatures against the text that was read. */
export const verifyUploadSignatures = async (
  runtime: Runtime,
  key: string,
  text: string,
): Promise<SignatureCheck> => {
  const { signers, bucket, clock } = runtime;
  if (signers === undefined) return { origin: {}, misused: false };
  const armored = await bucket.read(`${key}${SIGNATURE_FILE_SUFFIX}`).catch((error: unknown) => {
    // An oversized or binary signature file is treated as empty. An S3 access error is rethrown, so that it is reported.
    if (error instanceof RefusedError && error.cause === undefined) return { text: '' };
    throw error;
  });
  const { misused, ...examined } = signers.examine(
    text,
    armored === undefined ? [] : [armored.text],
    clock.now(),
  );
  const lack = signatureShortfall(signers, examined);
  const { signatures, rejected } = examined;
  return {
    origin: { admission: { signatures }, rejected },
    misused,
    ...(lack === undefined ? {} : { lack }),
  };
};

/** Returns the names of the signers, for the file under `results/`. */
export const signedByView = ({
  signatures = [],
}: RevisionSignatureInfo = {}): { readonly signedBy?: string } =>
  signatures.length === 0 ? {} : { signedBy: signerNamesText(signatures) };

/** An S3 event for an object that was created or deleted in the config bucket. */
export interface ConfigUpload {
  readonly key: string;
  readonly versionId?: string;
  readonly sequencer: string;
  readonly kind: 'created' | 'deleted';
  /** The uploaded object is the file's signature file, and the sequencer belongs to that object. */
  readonly bySignature?: true;
}
