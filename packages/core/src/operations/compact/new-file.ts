import { link, lstat, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { renameDurably, syncDirectory } from '../../base/atomic-file.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { processExists } from '../../base/process-start.ts';

/** The error codes with which a file system reports that it does not support hard links. */
const NO_LINK_CODES: readonly unknown[] = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK'];
let workFileCount = 0;

/** Creates a file atomically: the file appears only when it is complete and synced to disk. An existing file is never replaced. */
export class NewFile implements AsyncDisposable {
  readonly path: string;
  /** The temporary path to write to. The caller must sync the file to disk. */
  readonly workPath: string;

  private constructor(path: string) {
    this.path = path;
    this.workPath = `${path}.${process.pid}-${++workFileCount}.part`;
  }

  /** Prepares a new file, or throws TARGET_OCCUPIED. It deletes the temporary files that killed processes left next to the target. */
  static async create(path: string): Promise<NewFile> {
    if ((await lstat(path).catch(() => undefined)) !== undefined) throw occupied(path);
    try {
      await removeStale(path);
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot prepare ${path}`, cause });
    }
    return new NewFile(path);
  }

  async publish(): Promise<void> {
    try {
      // Use a hard link instead of a rename, because a rename would replace a file that another process has created in the meantime.
      await link(this.workPath, this.path);
      await rm(this.workPath);
      await syncDirectory(dirname(this.path));
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : undefined;
      if (code === 'EEXIST') throw occupied(this.path);
      if (NO_LINK_CODES.includes(code)) return await renameDurably(this.workPath, this.path);
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot create ${this.path}`, cause: error });
    }
  }

  /** Deletes the temporary file, unless `publish` has given it its final name. */
  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.workPath, { force: true });
  }
}

/** Deletes the temporary `.part` files of this target path, if the processes that created them have exited. */
async function removeStale(path: string): Promise<void> {
  const prefix = `${basename(path)}.`;
  for (const name of await readdir(dirname(path))) {
    if (!name.startsWith(prefix)) continue;
    // After the prefix, the name of a temporary file is `<pid>-<counter>.part`.
    const pid = /^(\d{1,10})-\d+\.part$/.exec(name.slice(prefix.length))?.[1];
    if (pid !== undefined && !processExists(Number(pid))) await rm(join(dirname(path), name), { force: true });
  }
}

function occupied(path: string): EtcdOpsError {
  return new EtcdOpsError('TARGET_OCCUPIED', { message: { en: `${path} already exists`, zh: `${path} 已存在` } });
}
