import { X509Certificate } from 'node:crypto';
import type { Instant } from '../../core/base/ids.js';
import { nextEncryptionStep, parseEncryptionStep } from '../../core/spec/encryption.js';
import type { BootScriptRun, SimulationEnvironment } from './machine.js';

/** A CA that is created on a node lasts thirty years. */
const CA_MS = 30 * 365 * 86_400_000;
const WARNED_MS = 14 * 86_400_000;

const timeText = (at: Instant): string => new Date(at).toISOString().replace(/\.\d+Z$/, 'Z');

/** Returns when a certificate expires. A simulated certificate is just a text with that time, but a user may also supply a real one. */
const endOf = (certificate: string): Instant => {
  const [, made] = /^made up, ends (\S+)$/.exec(certificate) ?? [];
  return Date.parse(made ?? new X509Certificate(certificate).validTo);
};

/** A machine's certificate state, as plain JSON. */
export interface CertificateState {
  /** The CA's expiry time. Absent in an unencrypted cluster. */
  readonly caEndsAt?: Instant;
}

/**
 * Models `secure.sh` at boot: picks an encryption setting that the other members support, and creates the CA if there is none.
 * @throws when the cluster needs encryption and the boot script's release lacks it.
 */
export const setUpCertificates = async (
  site: SimulationEnvironment,
  { machine, software: { settings } }: Pick<BootScriptRun, 'machine' | 'software'>,
  founds: boolean,
): Promise<CertificateState> => {
  const parameters = site.parameters(machine);
  const at = (name: string) => `${settings.Path}/ids/${name}`;
  const wanted = parseEncryptionStep(settings.Encryption) ?? 'none';
  const told = parseEncryptionStep(await parameters.get(at('encryption')));
  const last = founds ? wanted : (told ?? 'none');
  const step = nextEncryptionStep(last, wanted) === wanted ? wanted : last;
  if (step !== 'none' && settings.Encryption === undefined)
    throw new Error('is unencrypted, and no member answers');
  if (step !== (told ?? 'none')) await parameters.put(at('encryption'), step, 'String');
  if (step === 'none') return {};
  const ca = await parameters.get(at('ca.crt'));
  if (ca !== undefined) return { caEndsAt: endOf(ca) };
  await parameters.put(at('ca.key'), `key ${site.random.id()}`);
  await parameters.put(at('client.key'), `key ${site.random.id()}`);
  const certificate = `made up, ends ${timeText(site.clock.now() + CA_MS)}`;
  await parameters.create(at('ca.crt'), certificate);
  await parameters.create(at('client.crt'), certificate);
  return { caEndsAt: endOf(certificate) };
};

/** The lines about certificates that a health check prints on standard error. */
export const certificateWarningLines = (endsAt: Instant | undefined, now: Instant): string =>
  endsAt === undefined || endsAt > now + WARNED_MS
    ? ''
    : `holdfast: certificate ca.crt ends ${timeText(endsAt)}\n`;
