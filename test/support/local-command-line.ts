import type { ApiMethod } from '../../lib/app/api-types.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { parseTemplateForLocalCloud } from '../../lib/local/account/template-groups.js';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { run } from '../cli/world.js';
import type { LocalPlane } from './local-plane.js';

/** The real command line on a local cloud, in virtual time. */
export function localCommandLine(plane: LocalPlane) {
  const endpoint = cloudEndpoint(plane.cloud, plane.faults, plane.bucket);
  let [last, commands]: [Promise<unknown>, number] = [Promise.resolve(), 0];
  return (line: string, files: Readonly<Record<string, string>> = {}) => {
    commands += 1;
    return run(line, {
      files,
      parseGroups: parseGroupFile,
      readTemplate: async (...given) => parseTemplateForLocalCloud(...given),
      onSleep: (ms) => plane.clock.advance(Math.max(ms, 20_000)),
      connect: async () => ({
        name: 'local cloud',
        send: (request, to) => {
          if (to === 'cloud') return endpoint(request);
          const { RequestId, ...params } = Object(request.params);
          const own = { ...params, ...(RequestId && { RequestId: `${commands}-${RequestId}` }) };
          // A call moves virtual time, so calls take turns.
          last = last.then(() =>
            plane.api(request.method as ApiMethod, own).then(
              (result) => ({ result }),
              (error: Error) => ({ error: JSON.parse(error.message) }),
            ),
          );
          return last;
        },
      }),
    });
  };
}
