import { isJsonObject, type Json } from '../base/json.js';

/**
 * The steps from a plaintext cluster to an encrypted one. A member can talk only to members of its own or an adjacent step.
 * `allowed`: members have certificates and also accept encrypted connections. `preferred`: they open encrypted connections.
 * `required`: they accept no others.
 */
export const ENCRYPTION_STEPS = ['none', 'allowed', 'preferred', 'required'] as const;

export type EncryptionStep = (typeof ENCRYPTION_STEPS)[number];

export const parseEncryptionStep = (word: unknown): EncryptionStep | undefined =>
  ENCRYPTION_STEPS.find((step) => step === word);

/** The next step towards `to`; `to` itself when the two are equal or adjacent. */
export const nextEncryptionStep = (from: EncryptionStep, to: EncryptionStep): EncryptionStep => {
  const at = ENCRYPTION_STEPS.indexOf(from);
  return ENCRYPTION_STEPS[at + Math.sign(ENCRYPTION_STEPS.indexOf(to) - at)] ?? to;
};

/** The encryption that a group's Properties declare; `undefined` when they leave it to the cluster. */
export const declaredEncryption = (properties: Json): EncryptionStep | undefined =>
  parseEncryptionStep(isJsonObject(properties) ? properties.Encryption : undefined);

/** Returns the Properties with this encryption step, as they are stored. A plaintext cluster has no `Encryption` key. */
export const setEncryptionStep = (properties: Json, step: EncryptionStep): Json => {
  if (!isJsonObject(properties)) return properties;
  const { Encryption: said, ...others } = properties;
  if (step !== 'none') return said === step ? properties : { ...others, Encryption: step };
  return said === undefined ? properties : others;
};
