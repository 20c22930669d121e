import { createHmac } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { freePorts, MissingBinaryError, spawnGuarded, tempDir, toolsDirectory } from '@etcd-ops/local-servers';
import { findBuiltFile, whenPrepared } from './start-emulator.ts';

export interface LocalAzurite extends AsyncDisposable {
  /** `http://127.0.0.1:PORT/ACCOUNT` */
  readonly endpoint: string;
  readonly account: string;
  readonly key: string;
  /** A folder with the files `storageAccount` and `storageKey`, in the format that Gardener uses. */
  readonly credentials: string;
}

const ACCOUNT = 'etcdbackups';
const KEY = Buffer.from('the key of the account in these tests').toString('base64');
const PROGRAM = ['node_modules', 'azurite', 'dist', 'src', 'blob', 'main.js'];

/** Returns the reason for skipping a test; undefined when Azurite is there. */
export function missingAzurite(): string | undefined {
  return findBuiltFile(...PROGRAM) === undefined
    ? `no Azurite below ${toolsDirectory()}: bin/test --slow fetches it with npm`
    : undefined;
}

/**
 * Starts Microsoft's emulator of Azure Blob Storage, with these containers. It has neither versions nor locks.
 * @throws MissingBinaryError
 */
export async function startAzurite(containers: readonly string[]): Promise<LocalAzurite> {
  const program = findBuiltFile(...PROGRAM);
  if (program === undefined) throw new MissingBinaryError(missingAzurite());
  const directory = tempDir();
  const credentials = directory.file('credentials');
  await mkdir(credentials);
  await writeFile(directory.file('credentials', 'storageAccount'), ACCOUNT);
  await writeFile(directory.file('credentials', 'storageKey'), KEY);
  const [port] = await freePorts(1);
  // Without --disableTelemetry, Azurite sends telemetry to Microsoft.
  const args = [
    '--blobHost',
    '127.0.0.1',
    '--blobPort',
    `${port}`,
    '--disableTelemetry',
    '--inMemoryPersistence',
    '--silent',
  ];
  const server = await spawnGuarded(process.execPath, [program, ...args], {
    cwd: directory.path,
    env: { AZURITE_ACCOUNTS: `${ACCOUNT}:${KEY}`, NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] },
  });
  const stop = async (): Promise<void> => {
    await server.kill();
    await directory.remove();
  };
  const endpoint = `http://127.0.0.1:${port}/${ACCOUNT}`;
  const prepare = async (): Promise<void> => {
    for (const name of containers) await createContainer(endpoint, name);
  };
  await whenPrepared(server, { prepare, stop });
  return { endpoint, account: ACCOUNT, key: KEY, credentials, [Symbol.asyncDispose]: stop };
}

/** Creates a container. The request is signed as described in Azure's "Authorize with Shared Key". */
async function createContainer(endpoint: string, name: string): Promise<void> {
  const headers = { 'x-ms-date': new Date().toUTCString(), 'x-ms-version': '2026-02-06' };
  const named = Object.entries(headers).map(([header, value]) => `${header}:${value}\n`);
  const signed = `PUT${'\n'.repeat(12)}${named.join('')}/${ACCOUNT}/${ACCOUNT}/${name}\nrestype:container`;
  const signature = createHmac('sha256', Buffer.from(KEY, 'base64')).update(signed).digest('base64');
  const answer = await fetch(`${endpoint}/${name}?restype=container`, {
    method: 'PUT',
    headers: { ...headers, authorization: `SharedKey ${ACCOUNT}:${signature}` },
  });
  const text = await answer.text();
  if (!answer.ok && answer.status !== 409) throw new Error(text);
}
