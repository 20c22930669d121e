import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { configuredReserve, makeDirectoriesSync, pidNamespaceId, processStart } from '@etcd-ops/core';
import { orUndefined } from './or-undefined.ts';
import type { NatsAccess } from './start-daemon.ts';
import type { Environment } from './state-directory.ts';

/** What CLI commands of the same OS user need to connect to a local daemon. It holds file paths, never secrets. */
export interface RegisteredDaemon {
  pid: number;
  stateDir: string;
  /** The external NATS. It is absent if the daemon runs a private nats-server. */
  nats?: NatsAccess | undefined;
  identityFiles?: readonly string[] | undefined;
  /** The configuration file, with a digest of each setting as it was when the daemon started. */
  config?: { file: string; digests: Record<string, string> } | undefined;
  /** The daemon's value of ETCD_OPS_DISK_RESERVE_BYTES. It is recorded because a user's shell might not have that variable. */
  reserveBytes?: number | undefined;
}

interface Entry extends RegisteredDaemon {
  /** The start time of the process, which distinguishes the daemon from a later process with the same pid. */
  started: string | undefined;
  /** Identifies the host and PID namespace in which `pid` is valid. */
  place: string;
  /** The name of the host, if the daemon runs with --standby. */
  standbyOn?: string | undefined;
}

/** The record that a daemon keeps in its state directory. Commands read it if the daemon is a standby, hangs or has stopped. */
export interface DaemonRecord extends RegisteredDaemon {
  /** The cluster specs with which the daemon started. Another version may have written them, so readers must validate them. */
  clusters: unknown[];
  /** Whether the process has exited. It is false for a process in another container, which cannot be checked from here. */
  hasEnded: boolean;
  /** Whether the process is known to be running. */
  isRunning: boolean;
  /** Whether the record was written on this machine since its last boot, possibly in another container. */
  isOfThisBoot: boolean;
  /** The name of the host, if the daemon runs with --standby. */
  standbyOn?: string | undefined;
  /** Whether this host's standby has exited, or has not started since the last boot. */
  isDeadStandby: boolean;
  /** Whether a standby is running on this host. A standby answers no requests until it becomes active. */
  isLiveStandby: boolean;
}

const RECORD_FILE = 'daemon.json';

/**
 * Writes two files by which CLI commands find this daemon without flags: `<pid>.json` in the user's XDG state folder, and daemon.json in
 * the state directory. Both files remain after the process exits, because a daemon is often stopped for a repair, and the repair commands
 * need its settings. Write errors are ignored.
 */
export function registerDaemon(
  daemon: Omit<RegisteredDaemon, 'pid'> & { clusters: readonly ClusterSpec[]; isStandby?: boolean },
  environment: Environment,
): void {
  const { pid } = process;
  const stateDir = resolve(daemon.stateDir);
  const entry: Entry = {
    pid,
    stateDir,
    // Do not record a NATS address that contains a password.
    nats: [daemon.nats?.url ?? []].flat().some((url) => url.includes('@')) ? undefined : daemon.nats,
    identityFiles: daemon.identityFiles?.map((file) => resolve(file)),
    reserveBytes: orUndefined(configuredReserve),
    started: processStart(pid),
    place: pidNamespaceId(),
    standbyOn: daemon.isStandby === true ? hostname() : undefined,
  };
  // Do not replace the record of another daemon that is using this state directory. In that case, this daemon is about to fail anyway.
  const recorded = readEntry(join(stateDir, RECORD_FILE));
  if (recorded === undefined || recorded.pid === pid || !isRunning(recorded)) {
    writeEntry(stateDir, RECORD_FILE, { ...entry, clusters: daemon.clusters, config: daemon.config });
  }
  const directory = registerDirectory(environment);
  if (directory === undefined) return;
  for (const old of entriesIn(directory)) {
    // Keep an old entry if its process belongs to another host or PID namespace, because that process may still be running.
    const hasExited = old.place === entry.place && !isRunning(old);
    // `stoppedDaemons` still needs the entry of the daemon that last used a state directory.
    if (hasExited && !isRecordedInStateDir(old)) orUndefined(() => rmSync(join(directory, `${old.pid}.json`)));
  }
  writeEntry(directory, `${pid}.json`, entry);
}

/** Returns the daemons of this user that run on this host. */
export function registeredDaemons(environment: Environment): RegisteredDaemon[] {
  return entriesIn(registerDirectory(environment)).filter(isRunning);
}

/** Returns this user's stopped daemons on this host whose state directories still exist. */
export function stoppedDaemons(environment: Environment): RegisteredDaemon[] {
  return entriesIn(registerDirectory(environment)).filter((entry) => !isRunning(entry) && isRecordedInStateDir(entry));
}

/** Returns whether a daemon of this user was started with a state directory, even if that directory no longer exists. */
export function wasRegistered(stateDir: string, environment: Environment): boolean {
  return entriesIn(registerDirectory(environment)).some((entry) => entry.stateDir === stateDir);
}

/** Reads the daemon's record in a state directory. Returns undefined if this user can read none. */
export function readDaemonRecord(stateDir: string): DaemonRecord | undefined {
  const entry = readEntry(join(stateDir, RECORD_FILE));
  if (entry === undefined || !('clusters' in entry) || !Array.isArray(entry.clusters)) return undefined;
  const hasEnded = entry.place === pidNamespaceId() && !isRunning(entry);
  // `place` begins with the boot ID, so a different beginning means that the host has rebooted since the record was written.
  const isOfThisBoot = typeof entry.place === 'string' && pidNamespaceId().startsWith(entry.place.split(' ')[0]!);
  const isDeadStandby = entry.standbyOn === hostname() && (hasEnded || !isOfThisBoot);
  const isLiveStandby = entry.standbyOn !== undefined && isRunning(entry);
  return {
    ...entry,
    clusters: entry.clusters,
    hasEnded,
    isRunning: isRunning(entry),
    isOfThisBoot,
    isDeadStandby,
    isLiveStandby,
  };
}

/** Returns the directory in which daemons register, following the XDG specification. A missing home directory is not created. */
function registerDirectory({ XDG_STATE_HOME: state, HOME: home }: Environment): string | undefined {
  if (state !== undefined && isAbsolute(state)) return join(state, 'etcd-ops', 'daemons');
  return home !== undefined && existsSync(home) ? join(home, '.local', 'state', 'etcd-ops', 'daemons') : undefined;
}

function writeEntry(directory: string, name: string, entry: object): void {
  orUndefined(() => {
    makeDirectoriesSync(directory, 0o700);
    writeFileSync(join(directory, name), `${JSON.stringify(entry)}\n`, { mode: 0o600 });
  });
}

function entriesIn(directory: string | undefined): Entry[] {
  if (directory === undefined) return [];
  return (orUndefined(() => readdirSync(directory)) ?? []).flatMap((name) => {
    const entry = readEntry(join(directory, name));
    return entry !== undefined && name === `${entry.pid}.json` ? [entry] : [];
  });
}

function readEntry(path: string): Entry | undefined {
  const entry = orUndefined(() => JSON.parse(readFileSync(path, 'utf8')) as Partial<Entry> | null);
  return typeof entry?.stateDir === 'string' && typeof entry.pid === 'number' ? (entry as Entry) : undefined;
}

function isRecordedInStateDir({ stateDir, pid }: Entry): boolean {
  return readEntry(join(stateDir, RECORD_FILE))?.pid === pid;
}

function isRunning({ pid, started, place }: Entry): boolean {
  if (place !== pidNamespaceId()) return false;
  // Without /proc, as on macOS, only the pid can be checked, not the start time.
  return started === undefined ? orUndefined(() => process.kill(pid, 0)) === true : processStart(pid) === started;
}
