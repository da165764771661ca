import type { IRole } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { signersMistakes } from '../config/signing/document-signers.js';
import { ENVIRONMENT_VARIABLES } from '../core/deployment.js';
import { unknownPropsCheck } from './unknown-props.js';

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

/** Finds the unknown props of `Signers`. @internal */
export const checkSignersProps = unknownPropsCheck<Signers>({
  threshold: true,
  keys: true,
  emergencyRole: true,
});

/**
 * Puts the signers into the environment of the functions that need them.
 * @throws an error that lists every invalid setting.
 */
export const configureSignersOnFunctions = (
  { threshold, keys }: Signers,
  functions: readonly LambdaFunction[],
): void => {
  const mistakes = signersMistakes({ threshold, keys });
  if (mistakes.length > 0) throw new Error(mistakes.map((mistake) => `signers.${mistake}`).join('\n'));
  const text = JSON.stringify({ threshold, keys: keys.map((key) => key.trim()) });
  for (const one of functions) one.addEnvironment(ENVIRONMENT_VARIABLES.signers, text);
};
