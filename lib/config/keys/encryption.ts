import type { JsonObject } from '../../core/base/json.js';
import { declaredEncryption } from '../../core/spec/encryption.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import type { KeyRules } from './key-rules.js';

/** Reports `Encryption` in a group whose flavor does not support it (`encrypts` is false). */
const encryptionMistakes = (properties: JsonObject, encrypts: boolean): readonly DocumentMistake[] =>
  declaredEncryption(properties) === undefined || encrypts
    ? []
    : [
        {
          path: ['Encryption'],
          message:
            'must be left out with this flavor: it is for etcd, zookeeper, and mysql unless Join is set',
        },
      ];

export const encryptionRules: KeyRules = {
  mistakes: (properties, { encrypts }) => encryptionMistakes(properties, encrypts),
};
