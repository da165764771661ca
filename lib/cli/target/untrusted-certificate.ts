/** The codes of Node's TLS errors for a certificate whose issuer it does not trust. */
const UNKNOWN_ISSUER: ReadonlySet<unknown> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** The advice for a TLS handshake that failed on the certificate's issuer; `undefined` for any other error. */
export const untrustedCertificateAdvice = (error: Error): string | undefined =>
  'code' in error && UNKNOWN_ISSUER.has(error.code)
    ? `the endpoint's certificate is not trusted (${error.message}), so nothing was sent; if a proxy inspects TLS, set NODE_EXTRA_CA_CERTS to the file of its CA (AWS_CA_BUNDLE is not read)`
    : undefined;
