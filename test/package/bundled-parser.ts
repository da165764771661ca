/** Stands in for a function: `bundle-lambdas.slow.test.ts` bundles it as one, and compares its answers with those of the sources. */
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { parseDocument } from '../../lib/config/parse-document.js';
import { volumeId } from '../../lib/core/base/ids.js';
import { configHashOf } from '../../lib/core/spec/config-hash.js';
import { packedUserData } from '../../lib/core/spec/user-data.js';
import { flavorRegistry } from '../../lib/flavors/index.js';

const parse = (text: string, file: string) => parseDocument(text, { file, flavors: flavorRegistry() });

/** The config hash of each group of a document, and its first member's user data with each wrapper. */
const launches = (text: string, file: string) => {
  const flavors = flavorRegistry();
  const parsed = parse(text, file);
  const disk = { volume: volumeId('vol-1'), letter: 'p', mount: '/data', blank: true } as const;
  return (parsed.ok ? parsed.groups : []).map(({ id, properties, spec: { allocation, flavor } }) => {
    const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
    const context = { stack: 'us', group: id, allocation };
    const init = flavors.find(flavor.plugin)?.prepare(flavor.properties, context, slot).init ?? '';
    const scripts = [init, flavors.withDisks([disk], flavors.withSsmAgent(init)), flavors.untilReady(init)];
    return {
      plugin: flavor.plugin,
      hash: configHashOf(properties),
      userData: scripts.map((script) => Buffer.from(packedUserData(script)).toString('base64')),
    };
  });
};

const readObject = async () => new S3Client({}).send(new GetObjectCommand({ Bucket: 'b', Key: 'k' }));

export const entry = { parse, launches, readObject };
