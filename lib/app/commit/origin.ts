import type { RevisionSignatureInfo } from '../../core/access/signature.js';
import type { ConfigHash, SpecHash } from '../../core/base/ids.js';
import { GROUPS_PREFIX, PROPOSED_UPLOADS_PREFIX } from '../../core/deployment.js';
import type { DocumentFingerprint } from '../../core/revision/applied-document.js';
import type { RevisionOriginName } from '../../core/revision/origin.js';
import type { StackDeclaration } from '../../core/revision/stack-resources.js';
import type { StackUpdate } from '../../core/revision/stack-updates.js';
import type { ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';

/**
 * The source of a commit, and the options that follow from it. An upload includes its S3 key and sequencer, so that it is applied
 * once and in order.
 */
export interface CommitOrigin {
  readonly name: RevisionOriginName;
  readonly upload?: {
    readonly key: string;
    readonly sequencer: string;
    readonly versionId?: string;
    /** The sequencer belongs to the signature file. S3 sequencers are comparable only within one key. */
    readonly bySignature?: true;
  };
  /** Everything launched before now is replaced, whatever its config. A rollback keeps the members that run its target. */
  readonly restart?: true;
  /** The resolved values, such as image IDs, of the revision to restore, so that a rollback launches the same images. */
  readonly pins?: ValuesResolvedAtCommit;
  /** The number of the revision that a rollback restores. */
  readonly restores?: number;
  /**
   * The config hash of the revision that a rollback restores. Set if the rollback keeps a current subnet, so that the committed
   * config has a different hash.
   */
  readonly targetConfig?: ConfigHash;
  /** The rollback keeps the group's current `Scaling.Max` instead of restoring the earlier one. */
  readonly keepsMax?: true;
  /** The signatures, or the exemption from them, that allow the commit, if the control plane requires signatures. */
  readonly admission?: RevisionSignatureInfo;
  /** The reason for each signature that was rejected. */
  readonly rejected?: readonly string[];
  /** The commit repeats a stored revision, possibly with another size, and reuses that revision's signatures (`admission`). */
  readonly again?: true;
  /**
   * Launches from the last converged revision are limited, because the original caller was not allowed to roll back to it. Set when
   * this commit completes an interrupted one.
   */
  readonly limitsFallback?: true;
  /** The document is an edit of the stored spec. Its author saw the current size, so another `Size` counts as a scale. */
  readonly edited?: true;
  /** The spec comes from an editor. The history records it as an edit, but it is checked like a document from a file. */
  readonly fromEditor?: true;
  /** The fingerprint of the group's document, which a commit with `--changed` stores for the next comparison. */
  readonly mark?: DocumentFingerprint;
  /** With `--strict`: a conflict is refused, and a plan fails if its commit would. */
  readonly strict?: true;
  /** The document is committed as a rollback, with these images. It is checked like any other document. */
  readonly reverts?: ValuesResolvedAtCommit;
  /** The commit finishes an interrupted one, whose stored spec may hold another size than its document did. */
  readonly resumed?: {
    readonly documentSize: number | undefined;
    readonly reverts?: true;
    readonly document?: SpecHash;
  };
  /**
   * The commit is a stack's update or its rollback. A rollback carries the updates that stay in force, and the `Size` of its
   * template.
   */
  readonly stack?:
    | { readonly update: StackUpdate; readonly declaration?: StackDeclaration | undefined }
    | {
        readonly remaining: readonly StackUpdate[];
        /** The hashes of the configs that the stack's rollback withdraws, which the commit's result reports as `Withdrawn`. */
        readonly withdrawn: readonly string[];
        readonly documentSize: number | undefined;
      };
  /** The user has asked to terminate every member that has the cluster's data, as part of a shrink. */
  readonly namesLastCopy?: true;
  /** Plan lines that describe the command. */
  readonly says?: readonly string[];
}

/**
 * Returns the S3 key of the uploaded file. For a file under `proposed/`, it returns the key that the file would have under
 * `groups/`.
 */
export const groupFileKeyOf = ({ upload }: CommitOrigin): string | undefined =>
  upload?.key.startsWith(PROPOSED_UPLOADS_PREFIX)
    ? `${GROUPS_PREFIX}${upload.key.slice(PROPOSED_UPLOADS_PREFIX.length)}`
    : upload?.key;

/** Whether the history records the commit as a rollback. */
export const isRollbackOrigin = ({ name, reverts }: CommitOrigin): boolean =>
  name === 'rollback' || reverts !== undefined;

/** Whether the commit is a stack's rollback. */
export const undoesStackUpdate = ({ stack }: CommitOrigin): boolean =>
  stack !== undefined && 'remaining' in stack;

/** Whether the commit is a rollback of the group, or of its stack. */
export const isGroupOrStackRollback = (origin: CommitOrigin): boolean =>
  isRollbackOrigin(origin) || undoesStackUpdate(origin);
