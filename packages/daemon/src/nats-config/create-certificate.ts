import { generateKeyPairSync, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const DAY_MS = 86_400_000;
/** Nothing renews the certificate, and the backups would stop when it expires. */
const VALID_MS = 100 * 365 * DAY_MS;
const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });

/** PEM texts, under the names that cert-manager gives them in a Secret. */
export type CertificateFiles = Record<'ca.crt' | 'tls.crt' | 'tls.key', string>;

interface Party {
  name: x509.Name;
  publicKey: KeyObject;
  privateKey: KeyObject;
}

/**
 * Creates a CA, and one certificate for these host names and IP addresses. The CA's private key is discarded, so the CA can never sign
 * another certificate.
 */
export function createCertificate(hosts: readonly string[]): CertificateFiles {
  const [authority, server] = [createParty('etcd-ops NATS CA'), createParty('etcd-ops NATS')];
  const names = [...new Set(hosts)].map(
    (host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
  );
  return {
    'ca.crt': certify(authority, authority, [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
    ]),
    'tls.crt': certify(server, authority, [
      extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names)),
      // A NATS node also presents the certificate as a client, when it opens a route to another node.
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
    ]),
    'tls.key': server.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

function createParty(commonName: string): Party {
  const value = new x509.AttributeValue({ utf8String: commonName });
  const part = new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]);
  return { name: new x509.Name([part]), ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
}

function extension(extnID: string, value: object, critical = false): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

function certify(subject: Party, issuer: Party, extensions: x509.Extension[]): string {
  const publicKey = subject.publicKey.export({ type: 'spki', format: 'der' });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte keeps the serial number positive (RFC 5280, 4.1.2.2).
    serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer.name,
    // The validity begins in the past, because the clock of another node may be behind.
    validity: new x509.Validity({
      notBefore: new Date(Date.now() - 2 * DAY_MS),
      notAfter: new Date(Date.now() + VALID_MS),
    }),
    subject: subject.name,
    subjectPublicKeyInfo: AsnConvert.parse(publicKey, x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions(extensions),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), issuer.privateKey);
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: ECDSA_WITH_SHA256,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}
