import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { expect, test } from 'vitest';
import { readPem, UnusablePemError, type PemUse } from './pem.ts';

const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBeDCCAR+gAwIBAgIUTYvKYNXorxMu1SZ+JE4qOZ92Ip0wCgYIKoZIzj0EAwIw
ETEPMA0GA1UEAwwGc2FtcGxlMCAXDTI2MTIyMDEwNDQ1NloYDzIxMjYxMTI2MTA0
NDU2WjARMQ8wDQYDVQQDDAZzYW1wbGUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNC
AATmHDwR1+ettVK96u6ussYXM5TZHFDSxN2/zn+dXkx2wK8Px823PCdW58gvRmz+
deIXo8JB/et+WVY07eZvLP+Qo1MwUTAdBgNVHQ4EFgQU6hg6vIJZ/7urvmVJF+B5
z74fVKYwHwYDVR0jBBgwFoAU6hg6vIJZ/7urvmVJF+B5z74fVKYwDwYDVR0TAQH/
BAUwAwEB/zAKBggqhkjOPQQDAgNHADBEAiBbqijnrWSQRYzTJGAVc9LTFktOQ4+y
7dMUCSdSYZ4VMwIgBVzUJBUvbsp7OTgyJlJgbzqU1KosWNa0NmNr+/V8Rok=
-----END CERTIFICATE-----
`;
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const KEY = privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;

test.each([
  ['as OpenSSL writes it', CERTIFICATE],
  ['indented, as in a YAML file', CERTIFICATE.replaceAll(/^/gm, '  ')],
  ['with the line ends of Windows', CERTIFICATE.replaceAll('\n', '\r\n')],
  ['on one line', CERTIFICATE.replaceAll('\n', ' ')],
  ['with escaped line ends', CERTIFICATE.replaceAll('\n', '\\n')],
  ['below a comment in a code page', Buffer.from(`# Z\xFCrich\n${CERTIFICATE}`, 'latin1')],
  ['behind the text of `openssl x509 -text`', `Certificate:\n    Data:\n${CERTIFICATE}`],
  ['beside its key', `${KEY}${CERTIFICATE}`],
  ['in UTF-16', Buffer.from(`\uFEFF${CERTIFICATE}`, 'utf16le')],
])('reads a certificate %s', (_, written) => {
  const pem = readPem(Buffer.from(written as string), 'certificates');
  expect(pem).toBe(CERTIFICATE);
  expect(() => createSecureContext({ ca: pem })).not.toThrow();
});

test('several certificates keep their order, and a key is recognised as a key', () => {
  expect(readPem(Buffer.from(`${CERTIFICATE}  ${CERTIFICATE}`), 'certificates')).toBe(CERTIFICATE + CERTIFICATE);
  const read = readPem(Buffer.from(`${CERTIFICATE}${KEY.replaceAll(/^/gm, '\t')}`), 'key');
  expect(createPrivateKey(read).equals(privateKey)).toBe(true);
});

const encrypted = privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' });
test.each<[string, string | Buffer, PemUse, RegExp]>([
  ['an encrypted key', encrypted, 'key', /encrypted with a password/],
  [
    'an encrypted key of old',
    '-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----',
    'key',
    /encrypted with a password/,
  ],
  ['a certificate for a key', CERTIFICATE, 'key', /contains a certificate, but no private key/],
  ['a key for a certificate', KEY, 'certificates', /contains a private key, but no certificate/],
  ['a bundle', '-----BEGIN PKCS7-----\nAAAA\n-----END PKCS7-----', 'certificates', /\.p7b/],
  ['half a file', CERTIFICATE.slice(0, 200), 'certificates', /truncated/],
  ['an empty file', '\n', 'key', /empty/],
  ['another file', 'root:x:0:0\n', 'certificates', /nothing in PEM format/],
  ['a damaged byte', Buffer.from(CERTIFICATE.replace('MIIB', 'MI\xE9B'), 'latin1'), 'certificates', /not valid text/],
  ['a key of SSH', '-----BEGIN OPENSSH PRIVATE KEY-----\nAA\n-----END OPENSSH PRIVATE KEY-----', 'key', /OpenSSH/],
])('%s is refused with a specific reason', (_, written, use, reason) => {
  const read = (): string => readPem(Buffer.from(written as string), use);
  expect(read).toThrow(UnusablePemError);
  expect(read).toThrow(reason);
});

test.each<[string, Buffer, PemUse]>([
  ['openssl x509 -inform DER', new X509Certificate(CERTIFICATE).raw, 'certificates'],
  ['openssl pkey -inform DER', privateKey.export({ type: 'pkcs8', format: 'der' }), 'key'],
  ['base64 -d', Buffer.from(btoa(CERTIFICATE)), 'certificates'],
  ['iconv -f UTF-16LE', Buffer.from(KEY, 'utf16le'), 'key'],
])('a file that needs `%s` is refused with that command', (command, bytes, use) => {
  const remedy = { en: expect.stringContaining(command), zh: expect.stringContaining(command) };
  expect(() => readPem(bytes, use)).toThrow(expect.objectContaining({ remedy }));
});
