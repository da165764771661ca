import type { GroupRecord } from '../../core/group/group-record.js';
import type { Runtime } from '../runtime.js';
import type { Origin } from './origin.js';

/**
 * Compares an upload with the last one that the group recorded; `undefined` when they are different files. Sequencers of one length
 * compare as text. Copies of S3's User Guide ("Event message structure") disagree on which side to pad a shorter one, so two lengths
 * are `unordered`.
 */
export const uploadOrder = (
  record: GroupRecord | undefined,
  { upload }: Origin,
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
export const isApplied = (record: GroupRecord | undefined, origin: Origin): boolean => {
  const order = uploadOrder(record, origin);
  return order === 'older' || order === 'same';
};

/** Like `isApplied`, but asks the bucket where the sequencers are unordered. The record must have been read before the call. */
export const isSupersededUpload = async (
  { bucket }: Pick<Runtime, 'bucket'>,
  record: GroupRecord | undefined,
  origin: Origin,
): Promise<boolean> =>
  origin.upload?.versionId !== undefined && uploadOrder(record, origin) === 'unordered'
    ? (await bucket.currentVersion(origin.upload.key)) !== origin.upload.versionId
    : isApplied(record, origin);
