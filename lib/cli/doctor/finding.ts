import { untrustedCertificateAdvice } from '../target/untrusted-certificate.js';

/** The outcome of a check. `failed`: something will not work. `warning`: it may not work, or not at full size. */
export type DoctorStatus = 'ok' | 'warning' | 'failed' | 'not checked';

export type DoctorCheckName =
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

export interface DoctorVerdict {
  readonly status: DoctorStatus;
  /** What the check found and, unless the status is `ok`, how to fix it. */
  readonly message: string;
}

/** One line of the doctor's report. */
export interface DoctorFinding extends DoctorVerdict {
  readonly check: DoctorCheckName;
  /** The checked resource, such as a subnet with the groups that use it. */
  readonly subject: string;
}

export const okVerdict = (message: string): DoctorVerdict => ({ status: 'ok', message });
export const warningVerdict = (message: string): DoctorVerdict => ({ status: 'warning', message });
export const failedVerdict = (message: string): DoctorVerdict => ({ status: 'failed', message });
export const notCheckedVerdict = (message: string): DoctorVerdict => ({ status: 'not checked', message });

/** AWS's answer proves nothing either way. The check ends as `not checked`, with this message. */
export class InconclusiveError extends Error {}

/** Matches the names of AWS's errors for a resource that does not exist, or whose ID is malformed. */
const NOT_THERE = /NotFound|NoSuchEntity|Malformed$|^InvalidInstanceType$/;

/** The verdict on a check that AWS refused or did not answer. It is never ok. @throws the error when it is a bug of ours. */
export function verdictOnError(error: unknown): DoctorVerdict {
  if (!(error instanceof Error) || error instanceof TypeError) throw error;
  if (error instanceof InconclusiveError) return notCheckedVerdict(error.message);
  const words = untrustedCertificateAdvice(error) ?? `${error.name}: ${error.message}`;
  return NOT_THERE.test(error.name)
    ? failedVerdict(`${words}; name one that exists`)
    : notCheckedVerdict(words);
}

/** Runs one check, and turns an error of AWS into its verdict. */
export const runDoctorCheck = async (
  check: DoctorCheckName,
  subject: string,
  judge: () => Promise<DoctorVerdict>,
): Promise<DoctorFinding> => ({
  check,
  subject,
  ...(await judge().catch(verdictOnError)),
});

/** A `catch` handler that turns the named AWS error into `undefined`. */
export const undefinedOnAwsError =
  (name: string) =>
  (error: unknown): undefined => {
    if (error instanceof Error && error.name === name) return undefined;
    throw error;
  };
