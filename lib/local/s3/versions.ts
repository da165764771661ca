import type { Instant } from '../../core/base/ids.js';

/** One version of an object, or a delete marker. */
export interface S3ObjectVersion {
  readonly key: string;
  readonly id: string;
  readonly at: Instant;
  readonly deleteMarker: boolean;
  readonly size: number;
  /** The ETag includes its quotes, as in HTTP. */
  readonly etag: string;
  readonly contentType?: string;
  readonly metadata?: Readonly<Record<string, string>>;
}

/** All object versions of a bucket. */
export interface BucketVersions {
  /** A key's newest version, which may be a delete marker. */
  latest(key: string): S3ObjectVersion | undefined;
  get(key: string, id: string): S3ObjectVersion | undefined;
  add(version: S3ObjectVersion): void;
  remove(key: string, id: string): void;
  /** The versions sorted by key in UTF-8 order, with each key's newest first. */
  all(prefix: string): readonly S3ObjectVersion[];
}

export function bucketVersions(kept: readonly S3ObjectVersion[] = []): BucketVersions {
  const byKey = new Map<string, S3ObjectVersion[]>();
  const add = (version: S3ObjectVersion) => {
    byKey.set(version.key, [version, ...(byKey.get(version.key) ?? [])]);
  };
  for (const version of [...kept].reverse()) add(version);
  return {
    latest: (key) => byKey.get(key)?.[0],
    get: (key, id) => byKey.get(key)?.find((version) => version.id === id),
    add,
    remove: (key, id) => {
      const left = (byKey.get(key) ?? []).filter((version) => version.id !== id);
      if (left.length > 0) byKey.set(key, left);
      else byKey.delete(key);
    },
    all: (prefix) =>
      [...byKey.keys()]
        .filter((key) => key.startsWith(prefix))
        .sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
        .flatMap((key) => byKey.get(key) ?? []),
  };
}
