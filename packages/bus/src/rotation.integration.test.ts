import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  createAuthority,
  findBinary,
  missingBinary,
  oldestAndNewestNats,
  startNats,
  tempDir,
  type CertificateFiles,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { connectBus, type Bus } from './connection.ts';

const OLD = 'the-old-one-is-long-enough';
const NEW = 'the-new-one-is-long-enough';
const LIMIT_MS = 30_000;

const FILES = ['caFile', 'certFile', 'keyFile'] as const;
const install = (files: CertificateFiles, certificates: CertificateFiles): void => {
  for (const name of FILES) copyFileSync(files[name], certificates[name]);
};

function disconnected(bus: Bus): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  bus.onStatus(({ type }) => type === 'disconnected' && resolve());
  return promise;
}

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  test('a new password is read from its file', async (context) => {
    if (findBinary('nats-server', version) === undefined) context.skip(missingBinary('nats-server', version));
    await using dir = tempDir();
    const passwordFile = dir.file('password');
    writeFileSync(passwordFile, `${OLD}\n`);
    const config = `authorization { user: me, password: "${OLD}" }`;
    await using nats = await startNats({ version, config, access: { user: 'me', pass: OLD } });
    const read = new Set<string>();
    const onSecret = (secret: string): void => void read.add(secret);
    await using bus = await connectBus({ url: nats.url, name: 'test', user: 'me', passwordFile, onSecret });

    const lost = disconnected(bus);
    const path = join(dirname(nats.storeDir), 'nats.conf');
    writeFileSync(path, readFileSync(path, 'utf8').replace(OLD, NEW));
    process.kill(nats.pid, 'SIGHUP');
    await lost;
    // Rewriting a file empties it first.
    writeFileSync(passwordFile, '');
    writeFileSync(passwordFile, NEW);
    await bus.whenConnected(AbortSignal.timeout(LIMIT_MS));
    await bus.nc.flush();
    expect([...read]).toEqual([OLD, NEW]);
  });

  test('new certificates are read from their files', async (context) => {
    if (findBinary('nats-server', version) === undefined) context.skip(missingBinary('nats-server', version));
    await using dir = tempDir();
    const certificates = (who: string): CertificateFiles => ({
      caFile: dir.file(`${who}-ca.pem`),
      certFile: dir.file(`${who}.pem`),
      keyFile: dir.file(`${who}.key`),
    });
    const [server, client] = [certificates('server'), certificates('client')];
    const rotate = (name: string): void => {
      const authority = createAuthority(dir.path, name);
      install(authority.issue('server'), server);
      install(authority.issue('client'), client);
    };
    rotate('first');
    const { caFile, certFile, keyFile } = server;
    const config = `tls { cert_file: "${certFile}", key_file: "${keyFile}", ca_file: "${caFile}", verify: true }`;
    await using nats = await startNats({ version, config, access: { tls: client } });
    await using bus = await connectBus({ url: nats.url, name: 'test', tls: client });
    const untrusting = connectBus({ url: nats.url, name: 'test' });
    await expect(untrusting).rejects.toThrow('its certificate is not trusted');

    const lost = disconnected(bus);
    await nats.stop();
    await lost;
    // Certificates of the first CA are no longer accepted, on either side.
    rotate('second');
    await nats.start();
    await bus.whenConnected(AbortSignal.timeout(LIMIT_MS));
    await bus.nc.flush();
  });
});
