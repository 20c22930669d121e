import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdTlsAccess } from '../access.ts';

type Explain = (tls: EtcdTlsAccess) => string;

const ownCertificate = ({ certFile }: EtcdTlsAccess): string =>
  certFile === undefined ? 'the client certificate (none is given)' : `the client certificate ${certFile}`;

const UNKNOWN_CA =
  /SELF_SIGNED|self-signed|UNABLE_TO_(GET_ISSUER|VERIFY)|unable to (get|verify)|CERT_SIGNATURE_FAILURE|certificate signature failure|CERT_UNTRUSTED/i;
const CLIENT_CERTIFICATE_WANTED =
  /alert (certificate required|number 116|bad certificate)|ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE)/i;

/** Explanations of handshake failures, by the texts of OpenSSL and Node.js. A refusal by the server arrives as a TLS alert. */
const SENTENCES: readonly (readonly [RegExp, Explain])[] = [
  [
    /alert (certificate required|number 116)|ALERT_CERTIFICATE_REQUIRED/i,
    () => 'the server asks for a client certificate, but no certificate that it accepts was sent',
  ],
  [
    /alert bad certificate|ALERT_BAD_CERTIFICATE/i,
    (tls) =>
      tls.certFile === undefined
        ? 'the server asks for a client certificate, and none is given'
        : `the server refuses ${ownCertificate(tls)}: the certificate is not signed by a CA that the server trusts, has expired, or is not valid for client authentication`,
  ],
  [/alert unknown ca|ALERT_UNKNOWN_CA/i, (tls) => `the server does not know the CA that signed ${ownCertificate(tls)}`],
  [
    /alert certificate expired|ALERT_CERTIFICATE_EXPIRED/i,
    (tls) => `the server says that ${ownCertificate(tls)} has expired`,
  ],
  [
    /alert (certificate|unsupported certificate|access denied)|ALERT_(CERTIFICATE|UNSUPPORTED|ACCESS)/i,
    (tls) => `the server refuses ${ownCertificate(tls)}`,
  ],
  [/CERT_HAS_EXPIRED|certificate has expired/i, () => 'the server certificate has expired'],
  [/CERT_NOT_YET_VALID|not yet valid/i, () => 'the server certificate is not valid yet; check the clocks'],
  [/ERR_TLS_CERT_ALTNAME_INVALID|altname/i, () => 'the server certificate is for another host name'],
  [
    UNKNOWN_CA,
    ({ caFile }) =>
      caFile === undefined
        ? 'the server certificate is signed by an unknown CA; specify the CA file'
        : `the server certificate is not signed by a CA in ${caFile}`,
  ],
  [
    /WRONG_VERSION_NUMBER|wrong version number|packet length too long/i,
    () => 'the server does not speak TLS on this port; use http://',
  ],
  [
    /alert protocol version|UNSUPPORTED_PROTOCOL|no protocols? available/i,
    () => 'client and server have no TLS version in common',
  ],
  [/alert handshake failure|NO_SHARED_CIPHER|no shared cipher/i, () => 'client and server have no cipher in common'],
];

/** Returns one sentence that explains what is wrong with TLS at this endpoint, followed by the library's own text. */
export function tlsFailure(endpoint: string, error: unknown, tls: EtcdTlsAccess = {}): EtcdOpsError {
  const text = textOf(error);
  const explain = SENTENCES.find(([pattern]) => pattern.test(text))?.[1];
  const sentence = explain === undefined ? 'the TLS handshake failed' : explain(tls);
  return new EtcdOpsError('ETCD_TLS', {
    message: `${endpoint}: ${sentence} (${shortTextOf(error)})`,
    facts: { endpoint, ...(lacksCertificates(text, tls) && { lacks: 'certificates' }) },
    cause: error,
  });
}

/** Returns whether the handshake failed for want of a file that was not given. A given file that does not fit is another failure. */
function lacksCertificates(text: string, { caFile, certFile }: EtcdTlsAccess): boolean {
  if (certFile !== undefined) return false;
  return CLIENT_CERTIFICATE_WANTED.test(text) || (caFile === undefined && UNKNOWN_CA.test(text));
}

/** True when the text describes a TLS failure, not a network failure. */
export function isTlsText(error: unknown): boolean {
  const text = textOf(error);
  return SENTENCES.some(([pattern]) => pattern.test(text)) || /ERR_SSL|ERR_TLS|ERR_OSSL|\bEPROTO\b/.test(text);
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code } = error as NodeJS.ErrnoException;
  return `${code ?? ''} ${error.message}`;
}

/** Returns a short text for a TLS error. OpenSSL's messages include memory addresses and source files, so only the reason is kept. */
function shortTextOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, reason } = error as NodeJS.ErrnoException & { reason?: string };
  const text = error.message.includes(':error:') ? (reason ?? code ?? 'no reason given') : error.message;
  // Node appends advice about its own flag --use-system-ca, which etcd-ops does not accept.
  return text.split(/\n|; if the root CA is installed locally/)[0]!.slice(0, 300);
}
