import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { makeDirectoriesSync, placeOfPids, processStart } from '@etcd-ops/core';
import type { NatsAccess } from './start-daemon.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** How the commands of its user reach a running daemon. It names files, and holds no secret. */
export interface RegisteredDaemon {
  pid: number;
  stateDir: string;
  /** Absent: the private server of the state directory. */
  nats?: NatsAccess | undefined;
  identityFiles?: readonly string[] | undefined;
}

interface Entry extends RegisteredDaemon {
  /** Tell the daemon from a later process with its id, and from one of another host that shares the home directory. */
  started: string | undefined;
  place: string;
}

/**
 * Announces this process until the result is disposed. A daemon also runs where that is not possible, as on a read-only file system: commands
 * then need flags.
 */
export function registerDaemon(daemon: Omit<RegisteredDaemon, 'pid'>, environment: Environment): Disposable {
  const directory = registerDirectory(environment);
  if (directory === undefined) return { [Symbol.dispose]: () => undefined };
  const { pid } = process;
  const path = join(directory, `${pid}.json`);
  const entry: Entry = {
    pid,
    stateDir: resolve(daemon.stateDir),
    // An address with a password is left out.
    nats: [daemon.nats?.url ?? []].flat().some((url) => url.includes('@')) ? undefined : daemon.nats,
    identityFiles: daemon.identityFiles?.map((file) => resolve(file)),
    started: processStart(pid),
    place: placeOfPids(),
  };
  attempt(() => {
    makeDirectoriesSync(directory, 0o700);
    for (const old of entriesIn(directory)) if (!isRunning(old)) rmSync(join(directory, `${old.pid}.json`));
    writeFileSync(path, `${JSON.stringify(entry)}\n`, { mode: 0o600 });
  });
  return { [Symbol.dispose]: () => attempt(() => rmSync(path)) };
}

/** Returns the daemons of this user that run on this host. */
export function registeredDaemons(environment: Environment): RegisteredDaemon[] {
  const directory = registerDirectory(environment);
  return directory === undefined ? [] : entriesIn(directory).filter(isRunning);
}

/** Source: XDG Base Directory Specification. The home of a system user may not exist, and is not created. */
function registerDirectory({ XDG_STATE_HOME: state, HOME: home }: Environment): string | undefined {
  if (state !== undefined && isAbsolute(state)) return join(state, 'etcd-ops', 'daemons');
  return home !== undefined && existsSync(home) ? join(home, '.local', 'state', 'etcd-ops', 'daemons') : undefined;
}

function entriesIn(directory: string): Entry[] {
  return (attempt(() => readdirSync(directory)) ?? []).flatMap((name) => {
    const entry = attempt(() => JSON.parse(readFileSync(join(directory, name), 'utf8')) as Partial<Entry> | null);
    const isWhole = name === `${entry?.pid}.json` && typeof entry?.stateDir === 'string';
    return isWhole && entry.place === placeOfPids() ? [entry as Entry] : [];
  });
}

function isRunning({ pid, started }: Entry): boolean {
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
