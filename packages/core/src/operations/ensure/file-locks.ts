import { readFileSync, statSync } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { execChild } from '../../base/hang-up.ts';
import { responseTimeout } from '../../base/response-timer.ts';

/** The exit code with which a lock test reports that another process holds the lock. */
const LOCKED_EXIT_CODE = 75;
const TEST_TIMEOUT_MS = 30_000;
/**
 * External commands that test a lock, because Node cannot call flock(2). macOS has no flock(1), so Perl is used there. In the Perl code, 6
 * means LOCK_EX | LOCK_NB.
 */
const TEST_COMMANDS: Readonly<Record<string, (path: string) => string[]>> = {
  flock: (path) => ['--nonblock', '--conflict-exit-code', String(LOCKED_EXIT_CODE), path, 'true'],
  perl: (path) => [
    '-e',
    `open(F, '<', shift) or exit 1; exit(flock(F, 6) ? 0 : $!{EWOULDBLOCK} ? ${LOCKED_EXIT_CODE} : 1)`,
    '--',
    path,
  ],
};

/** External commands that acquire a file lock. Each prints a line once it has the lock, and keeps the lock until its stdin closes. */
const HOLD_COMMANDS: typeof TEST_COMMANDS = {
  flock: (path) => ['--nonblock', '--conflict-exit-code', String(LOCKED_EXIT_CODE), path, 'sh', '-c', 'echo; read _'],
  perl: (path) => [
    '-e',
    `open(F, '<', shift) or exit 1; flock(F, 6) or exit($!{EWOULDBLOCK} ? ${LOCKED_EXIT_CODE} : 1); syswrite(STDOUT, $/); <STDIN>`,
    '--',
    path,
  ],
};

export interface LockHolder {
  path: string;
  /**
   * The ID of the process that holds the lock. The kernel reports none for a process in another container, or for an open file description
   * lock.
   */
  pid: number | undefined;
}

/**
 * Finds the process that holds a lock on one of these files. A running etcd holds flock(2) on `db`, and open file description locks on its
 * WAL segments. This function first reads /proc/locks, which shows the WAL locks across containers too, and then tries to lock the first
 * file.
 * @throws EtcdOpsError DATA_DIR_IN_USE if neither check is possible, because the files may then be in use.
 */
export async function findLockHolder(
  paths: readonly string[],
  lockList = '/proc/locks',
): Promise<LockHolder | undefined> {
  const locks = readKernelLocks(lockList);
  for (const path of paths) {
    const id = fileId(path);
    const lock = id === undefined ? undefined : locks?.get(id);
    if (lock !== undefined) return { path, pid: lock.pid };
  }
  // /proc/locks may be missing, or hide the locks of other containers, so also try to lock the first file that exists.
  const path = paths.find((one) => fileId(one) !== undefined);
  if (path === undefined) return undefined;
  const isHeld = await isLocked(path);
  if (isHeld === undefined && locks === undefined) throw cannotTellIfInUse(path);
  return isHeld === true ? { path, pid: undefined } : undefined;
}

/**
 * Holds flock(2) on a file or directory until the result is disposed or this process exits. Unlike a PID file, this works across
 * containers. Returns undefined if another process has the lock.
 * @throws EtcdOpsError DISK_FAILED if neither flock nor perl could try the lock.
 */
export async function holdLock(path: string): Promise<AsyncDisposable | undefined> {
  const { spawn } = await import('node:child_process');
  for (const [program, argsFor] of Object.entries(HOLD_COMMANDS)) {
    // The child runs in its own process group, so that the lock survives Ctrl-C while the caller is still cleaning up.
    const child = spawn(program, argsFor(path), { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
    const ended = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
    const held = new Promise((resolve) => child.stdout.once('data', () => resolve('held')));
    // The outcome is 'held', an exit code, or the error of a missing program. After an unexpected one, the next program is tried.
    const outcome = await Promise.race([held, ended]);
    if (outcome === LOCKED_EXIT_CODE) return undefined;
    if (outcome === 'held') {
      return {
        async [Symbol.asyncDispose]() {
          child.stdin.destroy();
          await ended;
        },
      };
    }
  }
  throw new EtcdOpsError('DISK_FAILED', {
    message: { en: `${path} cannot be locked`, zh: `无法锁定 ${path}` },
    remedy: {
      en: 'Check that the current user has permission to read this path, and that flock or perl is installed.',
      zh: '请确认当前用户可以读取它，且已安装 flock 或 perl。',
    },
  });
}

/** Parses `/proc/locks`. A line looks like `1: FLOCK  ADVISORY  WRITE 1234 08:01:5678 0 EOF`, with device numbers in hex. */
function readKernelLocks(lockList: string): Map<string, { pid: number | undefined }> | undefined {
  const locks = new Map<string, { pid: number | undefined }>();
  let text: string;
  try {
    text = readFileSync(lockList, 'latin1');
  } catch {
    return undefined;
  }
  for (const line of text.split('\n')) {
    const match = /^\d+: (?:FLOCK|OFDLCK|POSIX)\s+\S+\s+WRITE\s+(-?\d+)\s+([0-9a-f]+):([0-9a-f]+):(\d+)\s/.exec(line);
    if (match === null) continue;
    const pid = Number(match[1]);
    const id = `${Number.parseInt(match[2]!, 16)}:${Number.parseInt(match[3]!, 16)}:${match[4]}`;
    locks.set(id, { pid: pid > 0 ? pid : undefined });
  }
  return locks;
}

/** Returns a file's ID as `/proc/locks` shows it: the major and minor device numbers (decoded as glibc does), and the inode number. */
function fileId(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
    const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn & 0xffff_ffffn);
    return `${major}:${minor}:${ino}`;
  } catch {
    return undefined;
  }
}

/** Tests whether another process has locked the file. Returns undefined if neither flock nor perl could run the test. */
async function isLocked(path: string): Promise<boolean | undefined> {
  for (const [program, argsFor] of Object.entries(TEST_COMMANDS)) {
    const code = await new Promise((resolve) => {
      execChild(program, argsFor(path), { signal: responseTimeout(TEST_TIMEOUT_MS) }, (error) =>
        resolve(error === null ? 0 : error.code),
      );
    });
    if (code === 0 || code === LOCKED_EXIT_CODE) return code === LOCKED_EXIT_CODE;
  }
  return undefined;
}

function cannotTellIfInUse(path: string): EtcdOpsError {
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: { en: `Cannot determine whether etcd is using ${path}`, zh: `无法确定是否有 etcd 正在使用 ${path}` },
    cause: new Error('There is no /proc/locks, and the lock could not be tested with flock or perl.'),
    remedy: {
      en: 'Nothing was changed. Mount /proc, or install flock or perl, and check that the current user has permission to read the file.',
      zh: '未改动任何内容。请挂载 /proc，或安装 flock 或 perl，并确认当前用户可以读取该文件。',
    },
    facts: { path },
  });
}
