import type { RequestListener } from 'node:http';
import { BUCKET_PATTERN } from '../../core/cluster/backup.js';

/** Wraps the nodes' S3, and creates each bucket at its first request. No command of the local cloud creates one. */
export const createBucketsOnDemand =
  (createBucket: (name: string) => void) =>
  (serve: RequestListener): RequestListener => {
    const created = new Set<string>();
    return (request, response) => {
      const [, name = ''] = request.url?.split(/[/?]/) ?? [];
      if (!created.has(name) && new RegExp(BUCKET_PATTERN).test(name)) {
        createBucket(name);
        created.add(name);
      }
      serve(request, response);
    };
  };
