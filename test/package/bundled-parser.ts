/** Stands in for a function: `bundle-lambdas.slow.test.ts` bundles it as one, and compares its answers with those of the sources. */
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { parseDocument } from '../../lib/config/parse-document.js';
import { flavorRegistry } from '../../lib/flavors/index.js';

const parse = (text: string, file: string) => parseDocument(text, { file, flavors: flavorRegistry() });

const readObject = async () => new S3Client({}).send(new GetObjectCommand({ Bucket: 'b', Key: 'k' }));

export const entry = { parse, readObject };
