import { describeError, EtcdOpsError, firstFailure, makeDirectories, pollUntil, tryReadJson } from '@etcd-ops/core';
import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { findNatsServer } from './find-nats-server.ts';
import { startGuarded, type GuardedChild } from './guarded-child.ts';
import { isOpaque, processCommand } from './process-facts.ts';
import { lockStateDir, type StateLock } from './state-lock.ts';
import { pathsBelow, privateStorePath, type Paths } from './server-paths.ts';

export interface PrivateServerOptions {
  /** The state directory, which is created with mode 0700 if it is missing. Only one daemon can use it at a time. */
  stateDir: string;
  /** Path of the nats-server binary. By default, `findNatsServer` looks for it. */
  binary?: string;
  /** Set if the process takes a single backup and accepts no requests. */
  once?: boolean;
}

export interface PrivateServer extends AsyncDisposable {
  readonly url: string;
  readonly token: string;
  /** Pid of nats-server itself. */
  readonly pid: number;
  /** Resolves when the server has ended, for whatever reason. */
  readonly exited: Promise<void>;
  /** Lets commands see that the daemon has begun to stop (`readChangeAgeMs`). It never fails. */
  noteStopping(): Promise<void>;
  stop(): Promise<void>;
}

/** The contents of `<state>/nats.json` (mode 0600), from which commands find the daemon's nats-server. */
export const connectionFileSchema = z.object({
  version: z.literal(1),
  url: z.string(),
  token: z.string(),
  pid: z.number().int(),
  daemonPid: z.number().int(),
  /** The process takes a single backup and accepts no requests. Absent in files of older versions. */
  once: z.boolean().optional(),
});
export type ConnectionFile = z.infer<typeof connectionFileSchema>;

/**
 * The timeout for starting nats-server. The server accepts connections only after it has loaded its streams. After a crash it reads the
 * streams completely, which may mean reading gigabytes from a slow disk.
 */
const START_TIMEOUT_MS = 120_000;
const STOP_TIMEOUT_MS = 10_000;
const POLL_MS = 10;
/**
 * A practically unlimited storage limit for JetStream. JetStream's default limit is three quarters of the free disk space at startup. On a
 * nearly full disk, that would not cover the size limits of the streams.
 */
const RESERVED_BYTES_MAX = 2 ** 50;
const LOG_BYTES_MAX = 10 * 1024 * 1024;

/**
 * Starts a private nats-server on a random port of the loopback interface, with a new token and its store below the state directory. The
 * server ends with this process, even if the process is killed.
 * @throws EtcdOpsError BINARY_MISSING, STATE_DIR_LOCKED, DISK_FAILED, or BUS_FAILED when the server does not start
 */
export async function startPrivateServer(options: PrivateServerOptions): Promise<PrivateServer> {
  const binary = options.binary ?? (await findNatsServer());
  const stateDir = resolve(options.stateDir);
  const paths = pathsBelow(stateDir);
  let lock: StateLock | undefined;
  let child: GuardedChild | undefined;
  try {
    await makeDirectories(stateDir, 0o700);
    lock = await lockStateDir(stateDir);
    for (const directory of [paths.nats, paths.run]) await makeDirectories(directory, 0o700);
    // mkdir does not change the mode of an existing directory.
    await chmod(paths.nats, 0o700);
    await stopOrphan(paths);
    // Remove the ports files of earlier servers, so that `whenListening` finds only the new one.
    await rm(paths.run, { recursive: true, force: true });
    await mkdir(paths.run, { mode: 0o700 });
    const token = randomBytes(32).toString('hex');
    await writePrivately(paths.config, renderConfig(paths, token));
    child = await startGuarded(binary, paths.config);
    const { url, pid } = await whenListening(paths, child);
    const { once = false } = options;
    const file: ConnectionFile = { version: 1, url, token, pid, daemonPid: process.pid, ...(once && { once }) };
    await writePrivately(paths.connection, `${JSON.stringify(file)}\n`);
    return createServerHandle({ url, token, pid, child, lock, paths });
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (child?.running === true) await child.terminate(STOP_TIMEOUT_MS);
    await lock?.release();
    if (error instanceof EtcdOpsError) throw error;
    throw new EtcdOpsError('DISK_FAILED', {
      message: `Preparing ${stateDir}: ${describeError(error)}`,
      cause: error,
      remedy: {
        en: 'Check the permissions and the free space of that directory, or pass another one with --state-dir.',
        zh: '请检查该目录的权限和剩余空间，或用 --state-dir 指定其他目录。',
      },
    });
  }
}

/**
 * Deletes all data of the private nats-server. The next daemon that starts has a new ID, under which it locks the backup repository. That
 * daemon resumes capturing after the last revision in the backups.
 * @throws EtcdOpsError STATE_DIR_LOCKED
 */
export async function removePrivateStore(stateDir: string): Promise<void> {
  const lock = await lockIdleStateDir(stateDir);
  try {
    await rm(privateStorePath(stateDir), { recursive: true, force: true });
  } finally {
    await lock.release();
  }
}

/**
 * Locks a state directory, and stops any orphaned nats-server that an earlier daemon left running there.
 * @throws EtcdOpsError STATE_DIR_LOCKED
 */
export async function lockIdleStateDir(stateDir: string): Promise<StateLock> {
  const lock = await lockStateDir(resolve(stateDir));
  try {
    await stopOrphan(pathsBelow(resolve(stateDir)));
    return lock;
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** Returns the connection settings of the daemon that uses a state directory; undefined when none is running. */
export async function readConnectionFile(stateDir: string): Promise<ConnectionFile | undefined> {
  const paths = pathsBelow(resolve(stateDir));
  try {
    const file = connectionFileSchema.parse(JSON.parse(await readFile(paths.connection, 'utf8')));
    const command = await processCommand(file.pid);
    // The file remains after a crash, so it counts only if its server still runs, or if the process exists and cannot be inspected.
    return (command?.includes(paths.config) ?? isOpaque(file.pid)) ? file : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns how long ago the daemon of a state directory began to start or to stop. That time is the modification time of the connection
 * file, which can be set even on a full disk.
 */
export async function readChangeAgeMs(stateDir: string): Promise<number> {
  const changed = await stat(pathsBelow(resolve(stateDir)).connection).catch(() => undefined);
  return changed === undefined ? Infinity : Math.abs(Date.now() - changed.mtimeMs);
}

/**
 * Renders the server's configuration. The result has only settings that nats-server 2.9 knows, because the server refuses to start with an
 * unknown setting. `max_payload` keeps its default of 1 MB.
 */
function renderConfig(paths: Paths, token: string): string {
  return [
    'listen: "127.0.0.1:-1"',
    `ports_file_dir: ${JSON.stringify(paths.run)}`,
    `pid_file: ${JSON.stringify(paths.pidFile)}`,
    `log_file: ${JSON.stringify(paths.log)}`,
    `logfile_size_limit: ${LOG_BYTES_MAX}`,
    // By default, the server drops a client that has not authenticated within 2 s. A daemon that starts on a busy host can take longer.
    `authorization { token: ${JSON.stringify(token)}, timeout: 60 }`,
    `jetstream { store_dir: ${JSON.stringify(paths.store)}, max_file_store: ${RESERVED_BYTES_MAX} }`,
    '',
  ].join('\n');
}

/**
 * Stops an orphaned nats-server, which would otherwise write to the same files as the new server. A server is orphaned if both its daemon
 * and the wrapper script that should have stopped it were killed.
 */
async function stopOrphan(paths: Paths): Promise<void> {
  const pid = await orphanPid(paths);
  if (pid === undefined) return;
  process.kill(pid, 'SIGTERM');
  const killAtMs = performance.now() + STOP_TIMEOUT_MS;
  let sentSigkill = false;
  while ((await orphanPid(paths)) !== undefined) {
    if (performance.now() > killAtMs && !sentSigkill) {
      process.kill(pid, 'SIGKILL');
      sentSigkill = true;
    } else if (performance.now() > killAtMs + STOP_TIMEOUT_MS) {
      throw new EtcdOpsError('STATE_DIR_LOCKED', { message: `nats-server ${pid} uses ${paths.nats} and did not stop` });
    }
    await delay(POLL_MS);
  }
}

/**
 * Returns the pid of an orphaned server. The pid file remains after a crash and pids are reused, so a process counts as the orphaned server
 * only if our configuration file is among its arguments.
 */
async function orphanPid(paths: Paths): Promise<number | undefined> {
  const pid = await readPid(paths.pidFile);
  if (pid === undefined) return undefined;
  const command = await processCommand(pid);
  return command?.includes(paths.config) === true ? pid : undefined;
}

async function readPid(path: string): Promise<number | undefined> {
  const text = await readFile(path, 'utf8').catch(() => '');
  const pid = Number(text.trim());
  return Number.isSafeInteger(pid) && pid > 1 ? pid : undefined;
}

/** Waits until the server has written its ports file. `pollUntil` also ends at `'ended'`, when the server has exited. */
async function whenListening(paths: Paths, child: GuardedChild): Promise<{ url: string; pid: number }> {
  const probe = async () => (child.running ? await readPorts(paths.run) : 'ended');
  const listening = await pollUntil(probe, { everyMs: POLL_MS, timeoutMs: START_TIMEOUT_MS });
  if (typeof listening === 'object') return listening;
  const log = (await readFile(paths.log, 'utf8').catch(() => '')).slice(-2048);
  const reason = child.running ? `did not listen within ${START_TIMEOUT_MS} ms` : 'exited during startup';
  throw new EtcdOpsError('BUS_FAILED', { message: `nats-server ${reason}. ${child.errors()}${log}`.trim() });
}

const portsSchema = z.object({ nats: z.array(z.string()).min(1) });

/** Reads `nats-server_<pid>.ports`. The server writes it in place, so it may be incomplete. */
async function readPorts(run: string): Promise<{ url: string; pid: number } | undefined> {
  for (const name of await readdir(run)) {
    const pid = Number(/_(\d+)\.ports$/.exec(name)?.[1]);
    if (!Number.isSafeInteger(pid)) continue;
    const ports = portsSchema.safeParse(await tryReadJson(join(run, name))).data;
    return ports && { url: ports.nats[0]!, pid };
  }
  return undefined;
}

/** Replaces a file atomically with one that only its owner can read. */
async function writePrivately(path: string, text: string): Promise<void> {
  const temporary = `${path}.part`;
  await rm(temporary, { force: true });
  await writeFile(temporary, text, { flag: 'wx', mode: 0o600 });
  await rename(temporary, path);
}

interface ServerParts {
  url: string;
  token: string;
  pid: number;
  child: GuardedChild;
  lock: StateLock;
  paths: Paths;
}

function createServerHandle({ url, token, pid, child, lock, paths }: ServerParts): PrivateServer {
  let stopping: Promise<void> | undefined;
  const shutDown = async () => {
    // `terminate` returns false if the process is still running after the timeout.
    if (!(await child.terminate(STOP_TIMEOUT_MS))) {
      // Kill nats-server itself before its wrapper script. The script only forwards signals, and cannot forward SIGKILL.
      if ((await orphanPid(paths)) === pid) process.kill(pid, 'SIGKILL');
      if (!(await child.terminate(STOP_TIMEOUT_MS))) child.kill();
    }
    await rm(paths.connection, { force: true });
    await lock.release();
  };
  const stop = () => (stopping ??= shutDown());
  const noteStopping = () => utimes(paths.connection, new Date(), new Date()).catch(() => undefined);
  return { url, token, pid, exited: child.exited, noteStopping, stop, [Symbol.asyncDispose]: stop };
}
