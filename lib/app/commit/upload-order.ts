import type { GroupRecord } from '../../core/group/group-record.js';
import type { Runtime } from '../runtime.js';
import type { CommitOrigin } from './origin.js';

/**
 * Compares an upload's S3 sequencer with that of the last upload which the group recorded; `undefined` if they are different files.
 * Sequencers of equal length compare as text. Different lengths are `unordered`, because copies of S3's User Guide ("Event message
 * structure") disagree on which side to pad.
 */
export const compareUploadOrder = (
  record: GroupRecord | undefined,
  { upload }: CommitOrigin,
): 'older' | 'same' | 'newer' | 'unordered' | undefined => {
  const last = record?.upload;
  if (upload === undefined || upload.key !== last?.key) return undefined;
  const before = upload.bySignature ? last.signature : last.sequencer;
  if (!before) return 'newer';
  if (before.length !== upload.sequencer.length) return 'unordered';
  if (before === upload.sequencer) return 'same';
  return upload.sequencer < before ? 'older' : 'newer';
};

/** Whether the sequencers show that the group has this upload already, or a newer one. */
export const isUploadApplied = (record: GroupRecord | undefined, origin: CommitOrigin): boolean => {
  const order = compareUploadOrder(record, origin);
  return order === 'older' || order === 'same';
};

/**
 * Whether the group has this upload already, or a newer one. Unlike `isUploadApplied`, it reads the bucket where the sequencers are
 * unordered. The record must have been read before the call.
 */
export const isSupersededUpload = async (
  { bucket }: Pick<Runtime, 'bucket'>,
  record: GroupRecord | undefined,
  origin: CommitOrigin,
): Promise<boolean> =>
  origin.upload?.versionId !== undefined && compareUploadOrder(record, origin) === 'unordered'
    ? (await bucket.currentVersion(origin.upload.key)) !== origin.upload.versionId
    : isUploadApplied(record, origin);
