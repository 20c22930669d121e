import { findBinary, freePorts, missingBinary, tempDir } from '@etcd-ops/local-servers';
import { natsReleases } from './server-versions.ts';
import { NatsProcess, type NatsAccess, type TestNats } from './nats-process.ts';

export interface StartNatsOptions {
  /** `2.9`, `2.10.27`; default the newest found. */
  version?: string | undefined;
  /** Further lines of the configuration, such as `max_payload: 65536`. */
  config?: string;
  access?: NatsAccess;
  /** The total storage, in bytes, that all streams may reserve. */
  storeBytesMax?: number;
}

const START_TRIES_MAX = 5;

export const NATS_VERSIONS = natsReleases();

/** Returns the oldest and newest versions of nats-server. They are enough for tests of our own logic on top of NATS. */
export function oldestAndNewestNats(): string[] {
  const [oldest] = NATS_VERSIONS;
  const newest = NATS_VERSIONS.findLast((version) => findBinary('nats-server', version) !== undefined);
  return [...new Set([oldest, newest ?? oldest])];
}

/** Starts a server, or skips the test with the reason where that version is not installed. */
export async function natsOrSkip(
  context: { skip: (reason: string) => never },
  version?: string,
  options: Omit<StartNatsOptions, 'version'> = {},
): Promise<TestNats> {
  if (findBinary('nats-server', version) === undefined) context.skip(missingBinary('nats-server', version));
  return startNats({ ...options, version });
}

/**
 * Starts a nats-server.
 * @throws Error if that version is not installed. To skip the test instead, check `findBinary('nats-server', version)` first.
 */
export async function startNats(options: StartNatsOptions = {}): Promise<TestNats> {
  const binary = findBinary('nats-server', options.version);
  if (binary === undefined) throw new Error(missingBinary('nats-server', options.version));
  const dir = tempDir('etcd-ops-nats-');
  for (let attempt = 1; ; attempt++) {
    const [port] = await freePorts(1);
    const { config = '', access = {} } = options;
    const server = new NatsProcess({ binary, dir, port: port!, config, access, storeBytesMax: options.storeBytesMax });
    try {
      await server.start();
      return server;
    } catch (error) {
      // Another process may have taken the port since it was chosen.
      await server.kill();
      if (attempt < START_TRIES_MAX) continue;
      await dir.remove();
      throw error;
    }
  }
}
