import { commitUpload } from '../lib/app/commit/commit-upload.js';
import type { ConfigUpload } from '../lib/app/commit/signed-upload.js';
import type { Runtime } from '../lib/app/runtime.js';
import { documentReader } from '../lib/config/document-reader.js';
import { bucketEventSchema } from '../lib/config/requests/lambda-events.js';
import { once } from './once.js';
import { recorded } from './recorded.js';
import { awsRuntime } from './runtime.js';

/** Commits, or only plans, the groups of an uploaded file. */
export const task = (runtime: Runtime) =>
  recorded(runtime, 'config-uploaded', async (input: unknown): Promise<string> => {
    const event = bucketEventSchema.parse(input);
    const { key, sequencer, 'version-id': versionId } = event.detail.object;
    const upload: ConfigUpload = {
      key,
      sequencer,
      ...(versionId === undefined ? {} : { versionId }),
      kind: event['detail-type'] === 'Object Created' ? 'created' : 'deleted',
    };
    return commitUpload(runtime, upload, documentReader(runtime.flavors));
  });

export const handler = once(() => task(awsRuntime(process.env)));
