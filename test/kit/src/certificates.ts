import { generateKeyPairSync, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const DAY_MS = 86_400_000;
const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });

export interface CertificateFiles {
  caFile: string;
  certFile: string;
  keyFile: string;
}

export interface Authority {
  caFile: string;
  /** Issues a certificate that is valid for both a server and a client. */
  issue(name: string, options?: { subjectAltName?: string; expired?: boolean }): CertificateFiles;
}

interface Party {
  name: x509.Name;
  publicKey: KeyObject;
  privateKey: KeyObject;
}

/** Creates a CA below an existing directory. */
export function createAuthority(directory: string, name: string): Authority {
  const issuer = createParty(`${name}-ca`);
  const caFile = join(directory, `${name}-ca.pem`);
  const constraints = extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true);
  writeFileSync(caFile, certify(issuer, { issuer, extensions: [constraints], expired: false }));
  return {
    caFile,
    issue(leaf, { subjectAltName = 'IP:127.0.0.1,DNS:localhost', expired = false } = {}) {
      const subject = createParty(leaf);
      const [certFile, keyFile] = [join(directory, `${name}-${leaf}.pem`), join(directory, `${name}-${leaf}.key`)];
      const extensions = [
        extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(subjectAltName.split(',').map(parseHost))),
        extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
      ];
      writeFileSync(certFile, certify(subject, { issuer, extensions, expired }));
      writeFileSync(keyFile, subject.privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
      return { caFile, certFile, keyFile };
    },
  };
}

function createParty(commonName: string): Party {
  const value = new x509.AttributeValue({ utf8String: commonName });
  const part = new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]);
  return { name: new x509.Name([part]), ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
}

function parseHost(host: string): x509.GeneralName {
  if (host.startsWith('IP:')) return new x509.GeneralName({ iPAddress: host.slice('IP:'.length) });
  if (host.startsWith('DNS:')) return new x509.GeneralName({ dNSName: host.slice('DNS:'.length) });
  throw new Error(`${host} begins with neither IP: nor DNS:`);
}

function extension(extnID: string, value: object, critical = false): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

/** Returns a certificate as PEM. It expires in a year or, for tests of expiry, expired yesterday. */
function certify(
  subject: Party,
  { issuer, extensions, expired }: { issuer: Party; extensions: x509.Extension[]; expired: boolean },
): string {
  const inDays = (days: number): Date => new Date(Date.now() + days * DAY_MS);
  const publicKey = subject.publicKey.export({ type: 'spki', format: 'der' });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte keeps the serial number positive, because Go rejects a negative one.
    serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer.name,
    validity: new x509.Validity({ notBefore: inDays(-2), notAfter: inDays(expired ? -1 : 365) }),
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
