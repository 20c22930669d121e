import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createCertificate } from './create-certificate.ts';
import { writeCertificate } from './write-certificate.ts';

test('the certificate is signed by its CA, names its hosts, and outlives the installation', () => {
  const files = createCertificate(['*.nats-nodes.ops.svc', 'localhost', '127.0.0.1', '::1']);
  const [authority, server] = [new X509Certificate(files['ca.crt']), new X509Certificate(files['tls.crt'])];
  expect([authority.ca, server.ca]).toEqual([true, false]);
  expect(server.verify(authority.publicKey)).toBe(true);
  expect(server.checkPrivateKey(createPrivateKey(files['tls.key']))).toBe(true);
  expect(server.checkHost('nats-4.nats-nodes.ops.svc')).toBeDefined();
  expect(server.checkHost('nats.other.svc')).toBeUndefined();
  expect([server.checkIP('127.0.0.1'), server.checkIP('::1')]).toEqual(['127.0.0.1', '::1']);
  for (const { validToDate } of [authority, server]) expect(validToDate.getUTCFullYear()).toBeGreaterThan(2100);
});

test.for([
  ['nats', {}, 'needs --secrets-namespace'],
  ['nats', { secretsNamespace: 'ops', tlsCa: 'ca.crt' }, 'cannot be used with --tls-ca'],
  ['nats:4222', { secretsNamespace: 'ops' }, 'not a valid value for --tls-hosts'],
] as const)('the host %s with %j is refused', async ([host, options, message]) => {
  await expect(writeCertificate([host], { dir: 'unused', ...options })).rejects.toThrow(message);
});
