import { DOCUMENT_PREFIX_KEY } from './deployment.js';

/**
 * The documents whose names CloudFormation generates. Renaming one would replace it while commands
 * refer to it. Do not add documents or change the order, on which the short form depends.
 */
export const CFN_NAMED_DOCUMENTS: readonly string[] = Object.entries({
  containerd: ['look'],
  etcd: ['look', 'drain', 'tidy', 'recover'],
  kubernetes: ['look', 'drain', 'tidy', 'rotate'],
  mysql: ['look', 'drain', 'recover'],
  swarm: ['look', 'drain', 'tidy', 'recover', 'rotate'],
  zookeeper: ['look', 'drain', 'tidy', 'recover'],
}).flatMap(([flavor, scripts]) => scripts.map((it) => `${flavor}-${it}`));

const KEYS = [DOCUMENT_PREFIX_KEY, ...CFN_NAMED_DOCUMENTS];

type DocumentNames = Readonly<Record<string, string>>;

/** Joins the deployed names of the SSM documents without their keys, because a Lambda environment has only 4 KB. */
export const packDocumentNames = (names: DocumentNames): string =>
  KEYS.map((key) => names[key] ?? '').join(',');

/** Reads packed names, or the JSON that the local cloud writes, and that a function still has while its stack changes from or to 0.13.0. */
export const unpackDocumentNames = (text = ''): DocumentNames =>
  text.startsWith('{')
    ? JSON.parse(text)
    : Object.fromEntries(
        text.split(',').flatMap((name, index) => (name === '' ? [] : [[KEYS[index], name]])),
      );
