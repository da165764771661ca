import type { IRole } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { signersMistakes } from '../config/signing/document-signers.js';
import { ENVIRONMENT } from '../core/deployment.js';

/** The keys that must sign a config document before the control plane accepts it. */
export interface Signers {
  /** How many of the keys have to sign. */
  readonly threshold: number;
  /**
   * OpenSSH public keys, such as `ssh-ed25519 AAAA… ada`, whose comment names the signer. Ed25519 and ECDSA keys work, including
   * hardware keys.
   *
   * To revoke a key, remove it and deploy.
   */
  readonly keys: readonly string[];
  /**
   * A role that may declare an emergency, and then commit without signatures for an hour.
   *
   * Every topic is notified.
   * @default none
   */
  readonly emergencyRole?: IRole;
}

/** Lambda has 4 KB for a function's environment, and the limits of teams need room in it, too. */
const MOST_CHARACTERS = 1_900;

/**
 * Puts the signers into the environment of the functions that need them.
 * @returns the number of characters used.
 * @throws an error that lists every invalid setting.
 */
export const askForSignatures = (
  { threshold, keys }: Signers,
  functions: readonly LambdaFunction[],
): number => {
  const mistakes = signersMistakes({ threshold, keys });
  if (mistakes.length > 0) throw new Error(mistakes.map((mistake) => `signers.${mistake}`).join('\n'));
  const text = JSON.stringify({ threshold, keys: keys.map((key) => key.trim()) });
  if (text.length > MOST_CHARACTERS)
    throw new Error(
      `signers.keys take ${text.length} characters, and the functions have room for ${MOST_CHARACTERS}: name fewer, Ed25519 keys are the shortest`,
    );
  for (const one of functions) one.addEnvironment(ENVIRONMENT.signers, text);
  return text.length;
};
