import { constants, type BigIntStats } from 'node:fs';
import { lstat, open, readdir, readlink, realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { retry } from '../../base/retry.ts';
import { isEtcdData, isExcluded } from './left-out.ts';
import {
  HOST_FILE_BYTES_MAX,
  HOST_FILES_BYTES_MAX,
  HOST_FILES_MAX,
  refusedFile,
  shownPath,
  type HostFile,
} from './host-file.ts';

/**
 * The maximum number of attempts to read all files while none of them changes. A few attempts are enough, because renewing related files,
 * such as a certificate and its key, takes only a short time.
 */
const ATTEMPTS_MAX = 5;
const PAUSE_MS = 200;
/**
 * A file that changed within this time counts as still changing. Linux file timestamps advance in steps of up to 10 ms, so a second change
 * within that time could get the same timestamp.
 */
const TIMESTAMP_STEP_MS = 20;
const SLASH = Buffer.from('/');
const MEBIBYTE = 1024 * 1024;

/** Signals that a file or directory changed while it was being read. */
class ChangedError extends Error {
  readonly path: string;

  constructor(path: string) {
    super(`${path} changed while it was read`);
    this.path = path;
  }
}

/**
 * Reads a consistent set of files and directories, recursively: if anything changes during the read, everything is read again. Symbolic
 * links are stored as links. If one of `paths` is itself a link, its target is read too. Inside directories, copies of etcd's data and
 * matches of `exclude` are skipped.
 * @throws EtcdOpsError HOST_FILES_REFUSED naming the path.
 */
export async function readHostFiles(paths: readonly string[], exclude: readonly string[] = []): Promise<HostFile[]> {
  const read = async (): Promise<HostFile[]> => {
    const reader = new Reader(exclude);
    for (const path of paths) await reader.addNamed(path);
    await reader.assertUnchanged();
    return reader.files;
  };
  const shouldRetry = (error: unknown): boolean => error instanceof ChangedError;
  const retries = { shouldRetry, attemptsMax: ATTEMPTS_MAX, pauseMs: (attempt: number) => PAUSE_MS * attempt };
  return await retry(read, retries).catch((error: unknown) => {
    if (!(error instanceof ChangedError)) throw error;
    const remedy = {
      en: 'Back up only files that rarely change. Exclude logs and databases with --files-exclude.',
      zh: '请只备份很少变动的文件，并用 --files-exclude 排除日志和数据库。',
    };
    throw refusedFile(error.path, { problem: 'changing', why: 'it keeps changing', remedy });
  });
}

/** Collects the files in one attempt, and remembers the attributes of each in order to detect changes. */
class Reader {
  readonly files: HostFile[] = [];
  readonly #fingerprints = new Map<string, { path: Buffer; stats: string }>();
  readonly #beganMs = Date.now();
  readonly #exclude: readonly string[];
  #bytes = 0;

  constructor(exclude: readonly string[]) {
    this.#exclude = exclude;
  }

  async addNamed(given: string): Promise<void> {
    const path = Buffer.from(resolve(given));
    const stats = await lstat(path, { bigint: true }).catch((error: unknown) => {
      throw missingOrUnreadable(path, error);
    });
    await this.#add(path, stats);
    if (!stats.isSymbolicLink()) return;
    const target = await realpath(path, { encoding: 'buffer' }).catch((error: unknown) => {
      throw missingOrUnreadable(path, error);
    });
    await this.#add(target, await lstat(target, { bigint: true }));
  }

  /** Checks that nothing has changed since it was read. Directories are compared too, so this also detects added and deleted files. */
  async assertUnchanged(): Promise<void> {
    for (const { path, stats } of this.#fingerprints.values()) {
      const currentStats = await lstat(path, { bigint: true }).catch(() => undefined);
      const isAtRest =
        currentStats !== undefined && fingerprint(currentStats) === stats && !this.#isRecent(currentStats.ctimeMs);
      if (!isAtRest) throw new ChangedError(shown(path));
    }
  }

  /**
   * Returns whether a file's timestamp is so recent that another change could get the same timestamp. A timestamp in the future does not
   * count as recent. It was written before the clock was set back, so a new change would get a different timestamp.
   */
  #isRecent(stampMs: bigint): boolean {
    const aheadMs = Number(stampMs) - Date.now();
    return stampMs >= this.#beganMs - TIMESTAMP_STEP_MS && aheadMs <= TIMESTAMP_STEP_MS;
  }

  async #add(path: Buffer, stats: BigIntStats): Promise<void> {
    const name = path.toString('latin1');
    if (this.#fingerprints.has(name)) return;
    this.#fingerprints.set(name, { path, stats: fingerprint(stats) });
    if (this.#fingerprints.size > HOST_FILES_MAX) throw tooLarge(path, `there are more than ${HOST_FILES_MAX} files`);
    const attributes = {
      // Paths in the archive have no leading slash.
      path: path.subarray(1),
      mode: Number(stats.mode & 0o7777n),
      uid: Number(stats.uid),
      gid: Number(stats.gid),
      // The time is in seconds, with a precision of microseconds.
      mtime: Number(stats.mtimeNs / 1_000n) / 1_000_000,
    };
    if (stats.isSymbolicLink()) {
      const target = await readlink(path, { encoding: 'buffer' }).catch(() => {
        throw new ChangedError(shown(path));
      });
      this.files.push({ ...attributes, type: 'symlink', target });
    } else if (stats.isDirectory()) {
      // The root directory `/` gets no entry, because its name in the archive would be empty.
      if (path.length > 1) this.files.push({ ...attributes, type: 'directory' });
      await this.#addFolder(path);
    } else if (stats.isFile()) {
      this.files.push({ ...attributes, type: 'file', content: await this.#read(path, stats) });
    } else {
      const why = `it is a ${specialFileKind(stats)}`;
      throw refusedFile(shown(path), {
        problem: 'kind',
        why,
        remedy: { en: 'Exclude it with --files-exclude.', zh: '请用 --files-exclude 排除它。' },
      });
    }
  }

  async #addFolder(path: Buffer): Promise<void> {
    const names = await readdir(path, { encoding: 'buffer' }).catch((error: unknown) => {
      throw unreadable(path, error);
    });
    for (const name of names.toSorted((left, right) => left.compare(right))) {
      const childPath = Buffer.concat(path.length === 1 ? [SLASH, name] : [path, SLASH, name]);
      if (isExcluded(childPath.toString(), this.#exclude) || (await isEtcdData(childPath))) continue;
      const stats = await lstat(childPath, { bigint: true }).catch(() => {
        throw new ChangedError(shown(childPath));
      });
      await this.#add(childPath, stats);
    }
  }

  async #read(path: Buffer, stats: BigIntStats): Promise<Buffer> {
    if (stats.size > HOST_FILE_BYTES_MAX) {
      throw tooLarge(path, `it is larger than ${HOST_FILE_BYTES_MAX / MEBIBYTE} MiB`);
    }
    this.#bytes += Number(stats.size);
    if (this.#bytes > HOST_FILES_BYTES_MAX) {
      throw tooLarge(path, `the total size of the files exceeds ${HOST_FILES_BYTES_MAX / MEBIBYTE} MiB`);
    }
    // If the file was replaced by a link or a pipe in the meantime, these flags avoid following the link or blocking on the pipe.
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    await using file = await open(path, flags).catch((error: unknown) => {
      throw unreadable(path, error);
    });
    // Read one byte more than the expected size, to detect a file that has grown.
    const content = Buffer.alloc(Number(stats.size) + 1);
    let length = 0;
    for (;;) {
      const { bytesRead } = await file.read(content, length, content.length - length);
      length += bytesRead;
      if (bytesRead === 0 || length === content.length) break;
    }
    if (length !== Number(stats.size)) throw new ChangedError(shown(path));
    return content.subarray(0, length);
  }
}

function fingerprint({ ino, size, mode, uid, gid, mtimeNs, ctimeNs }: BigIntStats): string {
  return [ino, size, mode, uid, gid, mtimeNs, ctimeNs].join(' ');
}

function specialFileKind(stats: BigIntStats): string {
  if (stats.isSocket()) return 'socket';
  return stats.isFIFO() ? 'pipe' : 'device';
}

/** Formats an absolute path for a message. `shownPath` expects a path without the leading slash. */
function shown(path: Buffer): string {
  return shownPath(path.subarray(1));
}

function tooLarge(path: Buffer, why: string): Error {
  const remedy = {
    en: 'Back up only certificates, keys, configuration and manifests. Exclude other files with --files-exclude.',
    zh: '请只指定证书、密钥、配置和清单；其余的用 --files-exclude 排除。',
  };
  return refusedFile(shown(path), { problem: 'size', why, remedy });
}

/** Builds the error for a path that the user specified, but that is missing or unreadable. */
function missingOrUnreadable(path: Buffer, error: unknown): Error {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return unreadable(path, error);
  return refusedFile(shown(path), { problem: 'missing', why: 'it does not exist' });
}

function unreadable(path: Buffer, error: unknown): Error {
  const { code } = error as NodeJS.ErrnoException;
  // The path was deleted or replaced after it was listed.
  if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ELOOP') return new ChangedError(shown(path));
  if (code === 'EACCES') {
    const why = 'the current user has no permission to read it';
    return refusedFile(shown(path), {
      problem: 'rights',
      why,
      remedy: { en: 'Run the backup as root.', zh: '请以 root 运行备份。' },
    });
  }
  return refusedFile(shown(path), { problem: 'unreadable', why: 'it cannot be read', cause: error });
}
