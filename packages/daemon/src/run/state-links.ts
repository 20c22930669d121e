/**
 * Lets the commands of one user find the default state directory of another user's daemon. Each daemon leaves a symbolic link to its state
 * directory in `/var/tmp/etcd-ops-daemons-<uid>`, which survives a reboot. The link reveals only the path.
 */
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { orUndefined } from './or-undefined.ts';
import { shortHash, stateRootOfHome, type Environment } from './state-directory.ts';

/** Links `name`, a result of `stateDirName`, to a state directory. Errors are ignored, because backups do not need the link. */
export function linkStateDir(name: string, stateDir: string, environment: Environment): void {
  const uid = process.getuid!();
  const folder = linkFolder(uid, environment);
  orUndefined(() => mkdirSync(folder));
  if (!isOwnedBy(folder, uid)) return;
  orUndefined(() => {
    chmodSync(folder, 0o755);
    for (const old of readdirSync(folder)) {
      if (old === linkName(name) || !existsSync(join(folder, old))) rmSync(join(folder, old));
    }
    symlinkSync(stateDir, join(folder, linkName(name)));
  });
}

/** Returns the paths at which a user's daemon may have the state directory `name`. */
export function stateDirsOfUser(uid: number, name: string, environment: Environment): string[] {
  const folder = linkFolder(uid, environment);
  const linked = isOwnedBy(folder, uid) ? orUndefined(() => readlinkSync(join(folder, linkName(name)))) : undefined;
  if (linked !== undefined) return [linked];
  // The link is missing if the daemon has a private /var/tmp, or if systemd-tmpfiles has deleted it.
  const home = homeOf(uid, environment);
  const inHome = home === undefined ? undefined : join(stateRootOfHome(home), name);
  return inHome !== undefined && existsSync(inHome) ? [inHome] : [];
}

function linkFolder(uid: number, { ETCD_OPS_SYSTEM_ROOT: systemRoot = '' }: Environment): string {
  return join(systemRoot, '/var/tmp', `etcd-ops-daemons-${uid}`);
}

/** The name depends on the host, because containers may share /var/tmp. */
function linkName(name: string): string {
  return shortHash(`${hostname()}\n${name}`);
}

/** Any user can create any name in /var/tmp, so a folder counts only if it belongs to the user whom it names. */
function isOwnedBy(folder: string, uid: number): boolean {
  const stats = orUndefined(() => lstatSync(folder));
  return stats?.isDirectory() === true && stats.uid === uid;
}

/** Reads a home directory from the third and sixth fields of passwd(5). Node can look up only the current user. */
function homeOf(uid: number, { ETCD_OPS_SYSTEM_ROOT: systemRoot = '' }: Environment): string | undefined {
  const lines = orUndefined(() => readFileSync(join(systemRoot, '/etc/passwd'), 'utf8'))?.split('\n');
  return lines?.map((line) => line.split(':')).find((fields) => fields[2] === String(uid))?.[5];
}
