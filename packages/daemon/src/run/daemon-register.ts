import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { configuredReserve, makeDirectoriesSync, placeOfPids, processStart } from '@etcd-ops/core';
import type { NatsAccess } from './start-daemon.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** What CLI commands of the same OS user need to connect to a local daemon. It holds file paths, never secrets. */
export interface RegisteredDaemon {
  pid: number;
  stateDir: string;
  /** It is absent if the daemon runs a private nats-server. */
  nats?: NatsAccess | undefined;
  identityFiles?: readonly string[] | undefined;
  /** The configuration file, with a digest of each setting that it had at the start. */
  config?: { file: string; digests: Record<string, string> } | undefined;
  /** The daemon's ETCD_OPS_DISK_RESERVE_BYTES, which the shell of a command may lack. */
  reserveBytes?: number | undefined;
}

interface Entry extends RegisteredDaemon {
  /** Start time of the process, which tells the daemon from a later process with the same pid. */
  started: string | undefined;
  /** Identifies the host and PID namespace in which `pid` is valid. */
  place: string;
  /** The name of the host, if the daemon runs with --standby. */
  standbyOn?: string | undefined;
}

/** What a daemon leaves in its state directory, for the time in which it cannot be asked: it stands by, hangs or has stopped. */
export interface DaemonRecord extends RegisteredDaemon {
  /** The specs with which it started. They may be of another version, so a reader checks them. */
  clusters: unknown[];
  /** It is also false if the process is in another container, where it cannot be checked. */
  hasEnded: boolean;
  /** A standby of this host has ended, or has not started since the last boot. */
  isDeadStandby: boolean;
  /** A standby of this host runs. It answers no requests until it takes over. */
  isLiveStandby: boolean;
}

const RECORD = 'daemon.json';

/**
 * Writes two files by which CLI commands find this daemon without flags: `<pid>.json` in the user's XDG state folder, and daemon.json in
 * the state directory. Both outlast the process, because a daemon is often stopped for a repair. Write errors are ignored.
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
    // An address with a password is left out.
    nats: [daemon.nats?.url ?? []].flat().some((url) => url.includes('@')) ? undefined : daemon.nats,
    identityFiles: daemon.identityFiles?.map((file) => resolve(file)),
    reserveBytes: attempt(configuredReserve),
    started: processStart(pid),
    place: placeOfPids(),
    standbyOn: daemon.isStandby === true ? hostname() : undefined,
  };
  // A second daemon on this directory is about to be refused, and must not replace the record of the first.
  const holder = readEntry(join(stateDir, RECORD));
  if (holder === undefined || holder.pid === pid || !isRunning(holder)) {
    write(stateDir, RECORD, { ...entry, clusters: daemon.clusters, config: daemon.config });
  }
  const directory = registerDirectory(environment);
  if (directory === undefined) return;
  for (const old of entriesIn(directory)) {
    // A process that cannot be seen from here may run on another host.
    const isOver = old.place === entry.place && !isRunning(old);
    if (isOver && !isLastOfDirectory(old)) attempt(() => rmSync(join(directory, `${old.pid}.json`)));
  }
  write(directory, `${pid}.json`, entry);
}

/** Returns the daemons of this user that run on this host. */
export function registeredDaemons(environment: Environment): RegisteredDaemon[] {
  return entriesIn(registerDirectory(environment)).filter(isRunning);
}

/** Returns the daemons of this user that have run on this host, and whose state directories are still there. */
export function stoppedDaemons(environment: Environment): RegisteredDaemon[] {
  return entriesIn(registerDirectory(environment)).filter((entry) => !isRunning(entry) && isLastOfDirectory(entry));
}

/** Returns undefined where no daemon has left a record that this user can read. Versions up to 0.4 left none. */
export function readDaemonRecord(stateDir: string): DaemonRecord | undefined {
  const entry = readEntry(join(stateDir, RECORD));
  if (entry === undefined || !('clusters' in entry) || !Array.isArray(entry.clusters)) return undefined;
  const hasEnded = entry.place === placeOfPids() && !isRunning(entry);
  // A place begins with the id of the boot.
  const isDeadStandby =
    entry.standbyOn === hostname() && (hasEnded || !placeOfPids().startsWith(entry.place.split(' ')[0]!));
  const isLiveStandby = entry.standbyOn !== undefined && isRunning(entry);
  return { ...entry, clusters: entry.clusters, hasEnded, isDeadStandby, isLiveStandby };
}

/** Returns the folder in which daemons register, following the XDG Base Directory Specification. A missing home is not created. */
function registerDirectory({ XDG_STATE_HOME: state, HOME: home }: Environment): string | undefined {
  if (state !== undefined && isAbsolute(state)) return join(state, 'etcd-ops', 'daemons');
  return home !== undefined && existsSync(home) ? join(home, '.local', 'state', 'etcd-ops', 'daemons') : undefined;
}

function write(directory: string, name: string, entry: object): void {
  attempt(() => {
    makeDirectoriesSync(directory, 0o700);
    writeFileSync(join(directory, name), `${JSON.stringify(entry)}\n`, { mode: 0o600 });
  });
}

function entriesIn(directory: string | undefined): Entry[] {
  if (directory === undefined) return [];
  return (attempt(() => readdirSync(directory)) ?? []).flatMap((name) => {
    const entry = readEntry(join(directory, name));
    return entry !== undefined && name === `${entry.pid}.json` ? [entry] : [];
  });
}

function readEntry(path: string): Entry | undefined {
  const entry = attempt(() => JSON.parse(readFileSync(path, 'utf8')) as Partial<Entry> | null);
  return typeof entry?.stateDir === 'string' && typeof entry.pid === 'number' ? (entry as Entry) : undefined;
}

function isLastOfDirectory({ stateDir, pid }: Entry): boolean {
  return readEntry(join(stateDir, RECORD))?.pid === pid;
}

function isRunning({ pid, started, place }: Entry): boolean {
  if (place !== placeOfPids()) return false;
  // Without /proc, as on macOS, only the id is known.
  return started === undefined ? attempt(() => process.kill(pid, 0)) === true : processStart(pid) === started;
}

function attempt<Result>(step: () => Result): Result | undefined {
  try {
    return step();
  } catch {
    return undefined;
  }
}
