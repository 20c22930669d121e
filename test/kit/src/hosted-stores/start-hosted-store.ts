import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import {
  eventually,
  ServerStartError,
  freePorts,
  MissingBinaryError,
  spawnGuarded,
  tempDir,
  toolsDirectory,
} from '@etcd-ops/local-servers';
import { findBuiltFile } from '../start-emulator.ts';
import { CEPH } from './ceph.ts';
import { GARAGE } from './garage.ts';
import { RCLONE } from './rclone.ts';
import { SEAWEEDFS } from './seaweedfs.ts';
import { ACCESS_KEY, SECRET_KEY, type StoreSite } from './store-site.ts';

const SERVERS = { SeaweedFS: SEAWEEDFS, Garage: GARAGE, rclone: RCLONE, Ceph: CEPH };
const START_TIMEOUT_MS = 180_000;

type HostedStoreName = keyof typeof SERVERS;

interface HostedStore extends AsyncDisposable {
  readonly endpoint: string;
  readonly credentialsFile: string;
  /** Runs MinIO's client with this server as the alias `store`, and returns its output. */
  mc(...args: string[]): Promise<string>;
}

/** Returns the reason for skipping a test, or undefined when the server and the client are there. */
export function missingHostedStore(name: HostedStoreName): string | undefined {
  if (SERVERS[name].find() !== undefined && findBuiltFile('bin', 'mc') !== undefined) return undefined;
  return `no ${name} and mc below ${toolsDirectory()}: bin/test hosted-stores fetches them`;
}

/**
 * Starts a self-hosted S3 server on 127.0.0.1, and waits until an upload to it succeeds.
 * @throws MissingBinaryError
 */
export async function startHostedStore(name: HostedStoreName): Promise<HostedStore> {
  const [path, client] = [SERVERS[name].find(), findBuiltFile('bin', 'mc')];
  if (path === undefined || client === undefined) throw new MissingBinaryError(missingHostedStore(name));
  await using owned = new AsyncDisposableStack();
  const directory = owned.use(tempDir());
  const logs: (() => string)[] = [];
  const inside = (env = {}) => ({ cwd: directory.path, env: { HOME: directory.path, PATH: '/usr/bin:/bin', ...env } });
  const site: StoreSite = {
    directory,
    port: (await freePorts(1))[0]!,
    run: async (program, args, env) =>
      (await promisify(execFile)(program, args, { ...inside(env), timeout: START_TIMEOUT_MS })).stdout,
    async serve(program, args, env) {
      const server = await spawnGuarded(program, args, inside(env));
      owned.defer(() => server.kill());
      logs.push(() => server.log());
    },
  };
  const address = `127.0.0.1:${site.port}`;
  const alias = { MC_HOST_store: `http://${ACCESS_KEY}:${SECRET_KEY}@${address}` };
  const mc = (...args: string[]): Promise<string> => site.run(client, ['--quiet', ...args], alias);
  const credentialsFile = directory.file('credentials.json');
  await writeFile(credentialsFile, JSON.stringify({ accessKeyID: ACCESS_KEY, secretAccessKey: SECRET_KEY }));
  try {
    await SERVERS[name].start(path, site);
    const patience = { timeoutMs: START_TIMEOUT_MS };
    await eventually(async () => void (await fetch(`http://${address}`, { method: 'HEAD' })), patience);
    await eventually(() => mc('mb', '--ignore-existing', 'store/ready'), patience);
    await eventually(() => mc('cp', import.meta.filename, 'store/ready/object'), patience);
  } catch (cause) {
    throw new ServerStartError(`${name} did not start:\n${logs.map((log) => log()).join('\n')}`, { cause });
  }
  const kept = owned.move();
  return { endpoint: `http://${address}`, credentialsFile, mc, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
