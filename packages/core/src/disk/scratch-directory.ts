import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import { keepTouched } from '../base/keep-touched.ts';
import { makeDirectories } from '../base/make-directories.ts';
import { pidNamespaceId, processStart, type ProcessIdentity } from '../base/process-start.ts';
import { HEARTBEAT_MS, MARKER_FILE, removeAbandoned } from './abandoned-scratch.ts';
import type { Shortage } from './disk-reserve.ts';
import { adviseOtherFolder, describeShortage } from './describe-shortage.ts';
import { SCRATCH_PREFIX, SpaceGuard } from './space-guard.ts';
import { systemFolderFor, temporaryFolder, temporarySettings } from './temporary-folder.ts';

const SPACE_POLL_MS = 100;

/**
 * The directory in which this process most recently created a temporary directory. "Disk full" messages name it, because the system's error
 * for a failed write includes no path.
 */
let lastRoot: string | undefined;

/** A scratch directory of a job. The total size of the files in `path` is limited, and they are deleted when this object is disposed. */
export interface ScratchDirectory extends AsyncDisposable {
  readonly path: string;
  file(name: string): string;
  /** Checks that this many more bytes fit. @throws EtcdOpsError DISK_FAILED */
  require(bytes: number): void;
  /** Runs work, and aborts it with DISK_FAILED if other processes use up the free space. */
  watch<Result>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<Result>): Promise<Result>;
}

/**
 * Creates a temporary directory for the calling job, by default in the temporary folder of the command or service. It first deletes
 * directories that killed processes have left behind, but never those of a process that may still be running.
 * @throws EtcdOpsError DISK_FAILED
 */
export async function makeScratch(folder = temporaryFolder()): Promise<ScratchDirectory> {
  const root = resolve(folder);
  const path = join(root, `${SCRATCH_PREFIX}${randomUUID()}`);
  // A directory inside another temporary directory shares that directory's limit.
  const outerGuard = SpaceGuard.around(root);
  if (outerGuard === undefined) lastRoot = root;
  const advice = adviseOtherFolder(temporarySettings());
  try {
    await makeDirectories(path, 0o700);
    const marker: ProcessIdentity = {
      pid: process.pid,
      start: processStart(process.pid) ?? '',
      place: pidNamespaceId(),
    };
    await writeFile(join(path, MARKER_FILE), JSON.stringify(marker));
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', {
      message: `The temporary directory ${path} cannot be created`,
      remedy: advice,
      facts: { path },
      cause: error,
    });
  }
  await removeAbandoned(root);
  const heartbeat = keepTouched(join(path, MARKER_FILE), HEARTBEAT_MS);
  const refuse = (shortage: Shortage) => new EtcdOpsError('DISK_FAILED', describeShortage(root, shortage, advice));
  const guard = outerGuard ?? new SpaceGuard(path, refuse);
  return {
    path,
    file: (name) => join(path, name),
    require: (bytes) => guard.require(bytes),
    watch: (signal, work) => abortWhenFull(guard, signal, work),
    async [Symbol.asyncDispose]() {
      heartbeat[Symbol.dispose]();
      // Dispose of the space guard last, so that the files count against this job's disk space until they are deleted.
      using _guard = guard === outerGuard ? undefined : guard;
      // Another job may add a sighting to the directory while it is being deleted.
      await rm(path, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

async function abortWhenFull<Result>(
  guard: SpaceGuard,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  // Requiring zero bytes checks that the existing files still fit.
  guard.require(0);
  const diskFull = new AbortController();
  using _ = setInterval(() => {
    try {
      guard.require(0);
    } catch (error) {
      diskFull.abort(error);
    }
  }, SPACE_POLL_MS);
  try {
    return await work(AbortSignal.any([signal, diskFull.signal]));
  } catch (error) {
    // If the full disk aborted the work, report that instead of the cancellation.
    throw diskFull.signal.aborted && !signal.aborted ? diskFull.signal.reason : error;
  }
}

/** Adds the directory and a remedy to an error that was caused by a full disk for temporary files. Other errors are returned unchanged. */
export function explainFullDisk(error: unknown): unknown {
  const systemFolder = resolve(systemFolderFor('databases'));
  // `makeScratch` wraps the system's error if it cannot create its directory.
  const isScratchFailure =
    isEtcdOpsError(error, 'DISK_FAILED') && error.message.includes(join(systemFolder, SCRATCH_PREFIX));
  const cause = isScratchFailure ? error.cause : error;
  if (!isDiskFull(cause)) return error;
  // Name the folder of the failed file if the error has a path outside `lastRoot`.
  const isElsewhere = cause.path !== undefined && !cause.path.startsWith(`${lastRoot}${sep}`);
  const path = isElsewhere ? dirname(cause.path!) : lastRoot;
  return new EtcdOpsError('DISK_FAILED', {
    message:
      path === undefined
        ? { en: 'A disk is full', zh: '磁盘已满' }
        : { en: `There is not enough space in ${path}`, zh: `${path} 的空间不足` },
    remedy:
      path === systemFolder
        ? {
            en: 'Free up space there, or set TMPDIR to a directory with enough space for the database.',
            zh: '请在那里腾出空间，或把 TMPDIR 设为能容纳数据库的目录。',
          }
        : {
            en: 'Free up space there, or choose a directory on another disk.',
            zh: '请在那里腾出空间，或指定其他磁盘上的目录。',
          },
    facts: { path },
    cause,
  });
}

export function isDiskFull(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');
}
