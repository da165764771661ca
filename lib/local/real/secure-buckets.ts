import type { TlsOptions } from 'node:tls';
import { runProgramOrThrow } from './run-program.js';

export const S3_TLS_PORT = 8443;

/**
 * The variables that point pgBackRest at the local S3. It speaks only TLS, and does not read `AWS_ENDPOINT_URL_S3`. Its own
 * variables override its file.
 */
export const pgBackRestEnvironment = (host: string): Readonly<Record<string, string>> => ({
  PGBACKREST_REPO1_STORAGE_HOST: host,
  PGBACKREST_REPO1_STORAGE_PORT: String(S3_TLS_PORT),
  PGBACKREST_REPO1_STORAGE_VERIFY_TLS: 'n',
  PGBACKREST_REPO1_S3_URI_STYLE: 'path',
});

export async function selfSignedTlsOptions(): Promise<TlsOptions> {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', '-'];
  const pem = await runProgramOrThrow('openssl', ['req', '-x509', ...key, '-subj', '/CN=s3']);
  return { key: pem, cert: pem };
}
