import { writeFileSync } from 'node:fs';
import { createAuthority, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { fleetWarnings } from './check-fleet.ts';
import { parseFleet } from '@etcd-ops/daemon';

const warningsOf = async (directory: string, text: string): Promise<string[]> =>
  (await fleetWarnings(parseFleet(text, { name: 'fleet.yaml', directory }))).map(({ en }) => en);

test('warns about unreadable files, files with wrong content, and an etcd with two names', async () => {
  await using dir = tempDir();
  writeFileSync(dir.file('no.pem'), 'root:x:0:0\n');
  writeFileSync(dir.file('empty'), '\n');
  const text = `
defaults: { store: { provider: Local, bucket: backups }, tls: { caFile: no.pem } }
nats: { url: nats://a, nkeyFile: away.nk }
clusters:
  - { name: one, endpoints: [https://10.0.0.1:2379], auth: { username: root, passwordFile: away } }
  - { name: two, endpoints: [http://10.0.0.2:2379], auth: { username: root, passwordFile: empty } }
  - { name: three, endpoints: ['10.0.0.1:2379', '10.0.0.3:2379'], tls: { caFile: . } }
`;
  expect(await warningsOf(dir.path, text)).toEqual([
    `nats.nkeyFile: ${dir.file('away.nk')} cannot be read from this host (ENOENT)`,
    // A warning about a default that several clusters use appears only once.
    expect.stringContaining(`one: tls.caFile: ${dir.file('no.pem')}: it contains nothing in PEM format. Specify`),
    `one: auth.passwordFile: ${dir.file('away')} cannot be read from this host (ENOENT)`,
    `two: auth.passwordFile: ${dir.file('empty')} is empty`,
    'three: the endpoint 10.0.0.1:2379 already belongs to the cluster one',
    `three: tls.caFile: ${dir.path} is a directory`,
  ]);
});

test('certificates and keys', async () => {
  await using dir = tempDir();
  const authority = createAuthority(dir.path, 'house');
  const [good, other, over] = [
    authority.issue('good'),
    authority.issue('other'),
    authority.issue('over', { expired: true }),
  ];
  const tls = (files: object) => `
clusters: [{ name: one, endpoints: [a:1], store: { provider: Local, bucket: b }, tls: ${JSON.stringify(files)} }]
`;
  expect(await warningsOf(dir.path, tls(good))).toEqual([]);
  expect(await warningsOf(dir.path, tls({ ...good, keyFile: other.keyFile }))).toEqual([
    `one: tls.keyFile: ${other.keyFile} is not the key of the certificate ${good.certFile}`,
  ]);
  expect(await warningsOf(dir.path, tls(over))).toEqual([
    expect.stringMatching(/^one: tls\.certFile: .* contains a certificate that expired on /),
  ]);
  expect(await warningsOf(dir.path, tls({ certFile: good.certFile, keyFile: good.certFile }))).toEqual([
    `one: tls.keyFile: ${good.certFile}: it contains a certificate, but no private key. The paths of the certificate and the private key are swapped: exchange the two paths.`,
  ]);
  expect(await warningsOf(dir.path, tls({ certFile: good.certFile }))).toEqual([
    expect.stringMatching(/certFile and keyFile must be given together/),
  ]);
});
