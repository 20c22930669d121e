import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const DAY_MS = 86_400_000;
/** The certificate's validity, which is longer than any boot test. Its key exists only while the test runs. */
const VALID_MS = 30 * DAY_MS;

const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  text: 0x0c,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
};
const OID = {
  /** 1.2.840.10045.4.3.2 */
  ecdsaWithSha256: '2a8648ce3d040302',
  /** 2.5.4.3 */
  commonName: '550403',
  /** 2.5.29.17 */
  subjectAltName: '551d11',
  /** 2.5.29.19 */
  basicConstraints: '551d13',
};

/**
 * Creates a self-signed certificate (RFC 5280) for 127.0.0.1 that serves as CA, server and client certificate. Its common name is `root`,
 * which etcd uses as the user name, so a restored cluster with authentication needs no password. The encoding is done here, because Node
 * can read certificates but not write them, and openssl is not on every host.
 */
export function makeThrowawayCertificate(nowMs = Date.now(), validMs = VALID_MS): { certificate: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = sequence(oid(OID.ecdsaWithSha256));
  const name = sequence(encode(TAG.set, sequence(oid(OID.commonName), encode(TAG.text, Buffer.from('root')))));
  const extensions = sequence(
    sequence(oid(OID.basicConstraints), encode(TAG.octets, sequence(encode(TAG.boolean, Buffer.of(0xff))))),
    sequence(oid(OID.subjectAltName), encode(TAG.octets, sequence(encode(TAG.ipAddress, Buffer.of(127, 0, 0, 1))))),
  );
  const body = sequence(
    encode(TAG.version, encode(TAG.integer, Buffer.of(2))),
    // The first byte keeps the serial number positive.
    encode(TAG.integer, Buffer.of(1), randomBytes(15)),
    algorithm,
    name,
    sequence(time(nowMs - DAY_MS), time(nowMs + validMs)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    encode(TAG.extensions, extensions),
  );
  const signed = sequence(body, algorithm, encode(TAG.bits, Buffer.of(0), sign('sha256', body, privateKey)));
  return {
    certificate: new X509Certificate(signed).toString(),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

/** Writes a certificate and its key into files that only this user can read. */
export async function writeCertificate(
  directory: string,
  { certificate, key }: { certificate: string; key: string },
): Promise<{ caFile: string; certFile: string; keyFile: string }> {
  const [certFile, keyFile] = [join(directory, 'root.crt'), join(directory, 'root.key')];
  await writeFile(certFile, certificate, { mode: 0o600 });
  await writeFile(keyFile, key, { mode: 0o600 });
  return { caFile: certFile, certFile, keyFile };
}

/** Encodes one DER value of less than 64 KiB. */
function encode(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const prefix = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...prefix), content]);
}

function sequence(...parts: Buffer[]): Buffer {
  return encode(TAG.sequence, ...parts);
}

function oid(hex: string): Buffer {
  return encode(TAG.oid, Buffer.from(hex, 'hex'));
}

function time(ms: number): Buffer {
  return encode(TAG.time, Buffer.from(new Date(ms).toISOString().replaceAll(/[-:T]|\.\d+/g, '')));
}
