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

/** Joins the deployed names of the SSM documents without their keys, for a Lambda environment that has no space for JSON. */
export const packDocumentNames = (names: DocumentNames): string =>
  KEYS.map((key) => names[key] ?? '').join(',');

export const unpackDocumentNames = (text: string): DocumentNames =>
  Object.fromEntries(text.split(',').flatMap((name, index) => (name === '' ? [] : [[KEYS[index], name]])));
