import { freePorts, MissingBinaryError, spawnGuarded, toolsDirectory } from '@etcd-ops/local-servers';
import { findBuiltFile, whenPrepared } from './start-emulator.ts';

export interface LocalFakeGcs extends AsyncDisposable {
  /** `http://127.0.0.1:PORT` */
  readonly endpoint: string;
}

/** Returns the reason for skipping a test; undefined when fake-gcs-server is there. */
export function missingFakeGcs(): string | undefined {
  if (findBuiltFile('bin', 'fake-gcs-server') !== undefined) return undefined;
  return `no fake-gcs-server below ${toolsDirectory()}: ETCD_OPS_TEST_BUILD=1 bin/test --slow builds it with Go`;
}

/**
 * Starts an emulator of Google Cloud Storage in memory, with these buckets. It checks no credentials and enforces no lock.
 * @throws MissingBinaryError
 */
export async function startFakeGcs(
  buckets: readonly string[],
  { versioned = [] }: { versioned?: readonly string[] } = {},
): Promise<LocalFakeGcs> {
  const program = findBuiltFile('bin', 'fake-gcs-server');
  if (program === undefined) throw new MissingBinaryError(missingFakeGcs());
  const [port] = await freePorts(1);
  // Set the host, because the emulator listens on all addresses by default.
  const args = [
    '-host',
    '127.0.0.1',
    '-port',
    `${port}`,
    '-scheme',
    'http',
    '-backend',
    'memory',
    '-log-level',
    'error',
  ];
  const server = await spawnGuarded(program, args, { env: {} });
  const stop = async (): Promise<void> => await server.kill();
  const endpoint = `http://127.0.0.1:${port}`;
  const prepare = async (): Promise<void> => {
    for (const name of [...buckets, ...versioned]) {
      const body = JSON.stringify({ name, versioning: { enabled: versioned.includes(name) } });
      const answer = await fetch(`${endpoint}/storage/v1/b`, { method: 'POST', body });
      const text = await answer.text();
      if (!answer.ok && answer.status !== 409) throw new Error(text);
    }
  };
  await whenPrepared(server, { prepare, stop });
  return { endpoint, [Symbol.asyncDispose]: stop };
}
