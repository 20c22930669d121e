import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  eventually,
  ServerStartError,
  freePorts,
  MissingBinaryError,
  spawnGuarded,
  tempDir,
  toolsDirectory,
  type TempDir,
} from '@etcd-ops/local-servers';

export interface MinioUser {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** A folder with one file for the access key and one for the secret key, in the format of `--store-credentials`. */
  readonly directory: string;
}

export interface LocalMinio extends AsyncDisposable {
  /** `http://127.0.0.1:PORT` */
  readonly endpoint: string;
  readonly root: MinioUser;
  /** Runs MinIO's client as root, with this server as the alias `minio`, and returns its output. */
  mc(...args: string[]): Promise<string>;
  mcAs(user: MinioUser, ...args: string[]): Promise<string>;
  /** Creates a user who may do what the policy (JSON of AWS IAM) allows. */
  addUser(name: string, policy: string): Promise<MinioUser>;
}

/** Finds a program only among the fetched programs, because `mc` on PATH is usually Midnight Commander. */
function findFetched(name: 'minio' | 'mc'): string | undefined {
  const built = join(toolsDirectory(), 'built');
  const folders = existsSync(built) ? readdirSync(built).toSorted() : [];
  return folders.map((folder) => join(built, folder, 'bin', name)).findLast((path) => existsSync(path));
}

/** Returns the reason for skipping a test; undefined when MinIO and its client are there. */
export function missingMinio(): string | undefined {
  if (findFetched('minio') !== undefined && findFetched('mc') !== undefined) return undefined;
  return `no minio and mc below ${toolsDirectory()}: bin/test --slow fetches them with micromamba`;
}

/** MinIO 2025-01-20 refuses to serve on its console's port, even if the console is off. It then also ignores `--console-address`. */
const CONSOLE_PORT = 13_333;

/**
 * Starts MinIO on a temporary folder. It is a real S3 server with versions, object locks and policies.
 * @throws MissingBinaryError
 */
export async function startMinio(): Promise<LocalMinio> {
  const [program, client] = [findFetched('minio'), findFetched('mc')];
  if (program === undefined || client === undefined) throw new MissingBinaryError(missingMinio());
  const directory = tempDir();
  const root = await writeUser(directory, 'administrator');
  const address = `127.0.0.1:${(await freePorts(2)).find((port) => port !== CONSOLE_PORT)}`;
  const server = await spawnGuarded(program, ['server', '--quiet', '--address', address, directory.file('data')], {
    cwd: directory.path,
    env: {
      HOME: directory.path,
      MINIO_ROOT_USER: root.accessKeyId,
      MINIO_ROOT_PASSWORD: root.secretAccessKey,
      // Without these settings, MinIO checks online for updates and opens a second port.
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
    },
  });
  const stop = async (): Promise<void> => {
    await server.kill();
    await directory.remove();
  };
  const mcAs = async ({ accessKeyId, secretAccessKey }: MinioUser, ...args: string[]): Promise<string> => {
    const env = { HOME: directory.path, MC_HOST_minio: `http://${accessKeyId}:${secretAccessKey}@${address}` };
    return (await promisify(execFile)(client, ['--config-dir', directory.file('mc'), '--quiet', ...args], { env }))
      .stdout;
  };
  const mc = async (...args: string[]): Promise<string> => await mcAs(root, ...args);
  try {
    await eventually(
      async () => {
        if (!server.running) throw new Error(server.log());
        return (await fetch(`http://${address}/minio/health/cluster`)).ok;
      },
      { timeoutMs: 90_000 },
    );
  } catch (cause) {
    await stop();
    throw new ServerStartError('MinIO did not start', { cause });
  }
  const addUser = async (name: string, policy: string): Promise<MinioUser> => {
    const user = await writeUser(directory, name);
    await writeFile(directory.file(`${name}.json`), policy);
    await mc('admin', 'policy', 'create', 'minio', name, directory.file(`${name}.json`));
    await mc('admin', 'user', 'add', 'minio', name, user.secretAccessKey);
    await mc('admin', 'policy', 'attach', 'minio', name, '--user', name);
    return user;
  };
  return { endpoint: `http://${address}`, root, mc, mcAs, addUser, [Symbol.asyncDispose]: stop };
}

async function writeUser(parent: TempDir, name: string): Promise<MinioUser> {
  const user = { accessKeyId: name, secretAccessKey: `secret-of-${name}`, directory: parent.file('users', name) };
  await mkdir(user.directory, { recursive: true });
  await writeFile(join(user.directory, 'accessKeyID'), user.accessKeyId);
  await writeFile(join(user.directory, 'secretAccessKey'), user.secretAccessKey);
  return user;
}
