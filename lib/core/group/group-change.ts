import type { GroupRecord } from './group-record.js';

/**
 * An update to attributes of a group's record; `undefined` removes an attribute. It cannot change the revision or the counters that
 * guard writes, which other store methods change.
 */
export type GroupChange = Attributes & { readonly [Name in RevisionAttribute]?: never };

/** A change that puts a revision in force. */
export type RevisionChange = Attributes & Pick<GroupRecord, RevisionAttribute>;

type RevisionAttribute = 'revision' | 'specHash' | 'configHash' | 'history';

type Attributes = Partial<
  Omit<
    GroupRecord,
    'id' | 'schemaVersion' | 'fence' | 'intent' | 'wake' | 'seen' | 'edition' | RevisionAttribute
  >
> & { readonly seen?: number };
