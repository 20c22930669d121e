import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:tls';
import { createAuthority, eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followTlsFiles, readTlsPair } from './listen.ts';

test('new connections get a renewed certificate, also when its two files are written one after the other', async () => {
  const scratch = tempDir();
  const authority = createAuthority(scratch.path, 'ui');
  const files = { certFile: scratch.file('tls.crt'), keyFile: scratch.file('tls.key') };
  const [old, renewed] = [authority.issue('old'), authority.issue('renewed')];
  await copyFile(old.certFile, files.certFile);
  await copyFile(old.keyFile, files.keyFile);
  const pair = await readTlsPair(files);
  const server = createServer(pair).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const nameNow = async (): Promise<string> => {
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subject } = new X509Certificate(socket.getPeerCertificate().raw);
    socket.destroy();
    return subject;
  };
  using _following = followTlsFiles(server, files, pair, { everyMs: 20 });
  expect(await nameNow()).toBe('CN=old');
  await copyFile(renewed.certFile, files.certFile);
  expect(await nameNow()).toBe('CN=old');
  await copyFile(renewed.keyFile, files.keyFile);
  await eventually(async () => expect(await nameNow()).toBe('CN=renewed'));
  server.close();
  await scratch.remove();
});

test('the files are not read again while a check of them is running', async () => {
  await using scratch = tempDir();
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  let checks = 0;
  const files = {
    keyFile: scratch.file('tls.key'),
    get certFile() {
      checks++;
      return scratch.file('tls.crt');
    },
  };
  using _following = followTlsFiles(createServer(), files, { cert: '', key: '' }, { everyMs: 20 });
  vi.advanceTimersByTime(60);
  expect(checks).toBe(1);
  await eventually(() => {
    vi.advanceTimersByTime(20);
    return checks === 2;
  });
});

test('files that cannot be used are reported once per cause', async () => {
  const scratch = tempDir();
  const authority = createAuthority(scratch.path, 'ui');
  const [old, renewed] = [authority.issue('old'), authority.issue('renewed')];
  const files = { certFile: scratch.file('tls.crt'), keyFile: scratch.file('tls.key') };
  await copyFile(old.certFile, files.certFile);
  await copyFile(old.keyFile, files.keyFile);
  const pair = await readTlsPair(files);
  const reported: string[] = [];
  let checks = 0;
  const server = createServer(pair);
  const countedFiles = {
    keyFile: files.keyFile,
    get certFile() {
      checks++;
      return files.certFile;
    },
  };
  using _following = followTlsFiles(server, countedFiles, pair, {
    onFailure: (error) => reported.push((error as Error).message),
    everyMs: 20,
  });
  const causes = [
    `The certificate in ${files.certFile} cannot be used with the key in ${files.keyFile}`,
    `The file ${files.certFile} has no usable certificate`,
  ];
  await rename(renewed.certFile, files.certFile);
  await eventually(() => expect(reported).toEqual(causes.slice(0, 1)));
  await writeFile(files.certFile, 'no certificate');
  await eventually(() => expect(reported).toEqual(causes));
  const before = checks;
  await eventually(() => checks > before + 5);
  expect(reported).toEqual(causes);
  await scratch.remove();
});

test('a file that cannot be read is not reported as a wrong certificate', async () => {
  await expect(readTlsPair({ certFile: '/absent.crt', keyFile: '/absent.key' })).rejects.toThrow(
    '/absent.crt cannot be read',
  );
});
