import type { NodeDocument } from '../../ports/flavor.js';

/** Returns a document as the template deploys it: a script that writes secrets starts with their key. */
export const prependKmsKeyToDocumentScript = (document: NodeDocument, keyArn: string): NodeDocument =>
  document.script.includes('SecretsKey')
    ? { ...document, script: `SecretsKey='${keyArn}'\n${document.script}` }
    : document;

/** The key that a deployed document's script sets. */
export const secretsKeyOf = (document: NodeDocument | undefined): string | undefined =>
  /^SecretsKey='(.{1,2048})'$/m.exec(document?.script.slice(0, 2100) ?? '')?.[1];
