import { writeFileSync } from 'node:fs';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { tlsOfFiles } from './tls-files.ts';

const pem = (label: string, body: string): string => `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;

test('an indented certificate is used as if it were not, and a renewed one without a restart', async () => {
  await using dir = tempDir();
  const caFile = dir.file('ca.pem');
  writeFileSync(caFile, pem('CERTIFICATE', 'Zmlyc3Q=').replaceAll(/^/gm, '    '));
  const options = tlsOfFiles({ caFile });
  expect(Object.keys(options)).toEqual(['checkServerIdentity']);
  expect([options.ca, options.cert, options.key]).toEqual([pem('CERTIFICATE', 'Zmlyc3Q='), undefined, undefined]);
  writeFileSync(caFile, pem('CERTIFICATE', 'c2Vjb25k'));
  expect(options.ca).toBe(pem('CERTIFICATE', 'c2Vjb25k'));
});

test('a file that cannot be used is named with the reason before anything connects', async () => {
  await using dir = tempDir();
  const keyFile = dir.file('client.key');
  const refused = (message: string): unknown =>
    expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining(message) as string });
  expect(() => tlsOfFiles({ keyFile })).toThrow(refused(`${keyFile} for NATS cannot be read`));
  writeFileSync(keyFile, pem('ENCRYPTED PRIVATE KEY', 'c2VjcmV0'));
  expect(() => tlsOfFiles({ keyFile })).toThrow(refused('the key is encrypted with a password'));
  writeFileSync(keyFile, pem('CERTIFICATE', 'c2VjcmV0'));
  expect(() => tlsOfFiles({ keyFile })).toThrow(refused('it contains a certificate, but no private key'));
});

test('a server that is named by its address may have a certificate for that address alone', () => {
  const { checkServerIdentity } = tlsOfFiles({}, ['tls://10.0.0.1:4222', 'nats.example.com']) as ConnectionOptions;
  const isAccepted = (host: string, subjectaltname: string): boolean =>
    checkServerIdentity!(host, { subject: {}, subjectaltname } as PeerCertificate) === undefined;
  expect(isAccepted('localhost', 'IP Address:10.0.0.1')).toBe(true);
  expect(isAccepted('localhost', 'DNS:localhost')).toBe(true);
  expect(isAccepted('localhost', 'IP Address:10.0.0.2')).toBe(false);
  expect(isAccepted('nats.example.com', 'IP Address:10.0.0.1')).toBe(false);
});
