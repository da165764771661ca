import type { RevisionSignatureInfo } from '../../core/access/signature.js';
import type { ConfigHash, SpecHash } from '../../core/base/ids.js';
import { GROUPS_PREFIX, PROPOSED_UPLOADS_PREFIX } from '../../core/deployment.js';
import type { DocumentFingerprint } from '../../core/revision/applied-document.js';
import type { RevisionOriginName } from '../../core/revision/origin.js';
import type { StackDeclaration } from '../../core/revision/stack-resources.js';
import type { StackUpdate } from '../../core/revision/stack-updates.js';
import type { ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';

/** Where a commit comes from. An upload carries its object, so that it is applied once and in order. */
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
  /** The pins of the revision to restore, so that a rollback launches the same images. */
  readonly pins?: ValuesResolvedAtCommit;
  /** The number of the revision that a rollback restores. */
  readonly restores?: number;
  /** The config hash of the restored revision, if a preserved subnet changes the hash. */
  readonly targetConfig?: ConfigHash;
  /** The rollback keeps `Scaling.Max`. */
  readonly keepsMax?: true;
  /** The signatures or exemption that admit the commit, where signing is required. */
  readonly admission?: RevisionSignatureInfo;
  /** Why other signatures do not count. */
  readonly rejected?: readonly string[];
  /** The commit repeats a stored revision, possibly with another size. `admission` is that revision's. */
  readonly again?: true;
  /** The caller of the interrupted commit that this one completes may not launch from the fallback revision. */
  readonly limitsFallback?: true;
  /** The document is an edit of the stored spec. Its author saw the current size, so another `Size` counts as a scale. */
  readonly edited?: true;
  /** The history records an edit, but the commit follows the rules of a document. */
  readonly fromEditor?: true;
  /** The commit uses `--changed`, and records this mark of the group's document. */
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
        /** The config hashes for `Committed.Withdrawn`. */
        readonly withdrawn: readonly string[];
        readonly documentSize: number | undefined;
      };
  /** The shrink names every member that has its cluster's data. */
  readonly namesLastCopy?: true;
  /** Plan lines that describe the command. */
  readonly says?: readonly string[];
}

/** Returns the key of the uploaded file. For a proposal, it is the key of the file of the same name under `groups/`. */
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
