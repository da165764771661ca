import { untrustedCertificate } from '../target/untrusted-certificate.js';

/** `failed`: something will not work. `warning`: it may not, or not at full size. */
export type Status = 'ok' | 'warning' | 'failed' | 'not checked';

export type CheckName =
  | 'stack'
  | 'alarms'
  | 'bootstrap'
  | 'vcpus'
  | 'lambda'
  | 'documents'
  | 'elastic-ips'
  | 'service-roles'
  | 'network'
  | 'image'
  | 'node-role'
  | 'secret-role'
  | 'secrets'
  | 'volume-key';

export interface Verdict {
  readonly status: Status;
  /** The observation and, unless it is ok, the remedy. */
  readonly message: string;
}

/** One line of the doctor's report. */
export interface Finding extends Verdict {
  readonly check: CheckName;
  /** The checked resource, such as a subnet with the groups that use it. */
  readonly subject: string;
}

export const ok = (message: string): Verdict => ({ status: 'ok', message });
export const warning = (message: string): Verdict => ({ status: 'warning', message });
export const failed = (message: string): Verdict => ({ status: 'failed', message });
export const notChecked = (message: string): Verdict => ({ status: 'not checked', message });

/** AWS's answer proves nothing either way. The check ends as `not checked`, with this message. */
export class InconclusiveError extends Error {}

/** AWS's errors for a name that a document got wrong. */
const NOT_THERE = /NotFound|NoSuchEntity|Malformed$|^InvalidInstanceType$/;

/** The verdict on a check that AWS refused or did not answer. It is never ok. @throws the error when it is a bug of ours. */
export function verdictOnError(error: unknown): Verdict {
  if (!(error instanceof Error) || error instanceof TypeError) throw error;
  if (error instanceof InconclusiveError) return notChecked(error.message);
  const words = untrustedCertificate(error) ?? `${error.name}: ${error.message}`;
  return NOT_THERE.test(error.name) ? failed(`${words}; name one that exists`) : notChecked(words);
}

/** Runs one check, whatever AWS answers. */
export const checked = async (
  check: CheckName,
  subject: string,
  judge: () => Promise<Verdict>,
): Promise<Finding> => ({
  check,
  subject,
  ...(await judge().catch(verdictOnError)),
});

/** A `catch` handler that turns the named AWS error into `undefined`. */
export const absentOn =
  (name: string) =>
  (error: unknown): undefined => {
    if (error instanceof Error && error.name === name) return undefined;
    throw error;
  };
