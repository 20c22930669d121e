import {
  bytesBelowLimit,
  EtcdOpsError,
  isOutOfSpace,
  makeDirectories,
  orError,
  readDiskSpace,
  SpaceGuard,
} from '@etcd-ops/core';
import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm, stat, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { directoryName, isAbandoned, thisOwner, TOUCH_EVERY_MS, type SpoolOwner } from './spool-owner.ts';
import { spoolRefusal } from './spool-failure.ts';

/** Disk space counts as low while less than this is free, because the backlog and small jobs also need some space. */
const SPARE_BYTES = 32 * 1024 * 1024;

/** The spool directory of this process, which is deleted when the process stops. */
export class Spool implements AsyncDisposable {
  readonly directory: string;
  readonly #touching: NodeJS.Timeout;

  private constructor(root: string, directory: string, owner: SpoolOwner) {
    this.directory = directory;
    // Periodically delete the directories that other processes abandon while this process runs. They would otherwise remain until this
    // process restarts.
    const touch = async (): Promise<void> => {
      await utimes(directory, new Date(), new Date());
      await sweep(root, owner);
    };
    this.#touching = setInterval(() => void touch().catch(() => undefined), TOUCH_EVERY_MS).unref();
  }

  /**
   * Deletes the directories that dead processes left below `root`, and creates a directory for this process. Processes in several
   * containers may share `root`.
   * @throws EtcdOpsError DISK_FAILED
   */
  static async open(root: string): Promise<Spool> {
    const owner = await thisOwner();
    const directory = join(root, directoryName(owner, randomUUID()));
    try {
      await makeDirectories(root, 0o700);
      await sweep(root, owner);
      await mkdir(directory, { mode: 0o700 });
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', {
        message: `The spool directory ${directory} cannot be created. It is needed to hold snapshots until they are uploaded`,
        cause,
      });
    }
    return new Spool(root, directory, owner);
  }

  /** Returns the path of a temporary file. Its size is limited to the available disk space, and it is deleted when it is disposed of. */
  file(name: string, kind?: 'snapshot'): SpoolFile {
    return new SpoolFile(join(this.directory, `${randomUUID()}-${name}`), kind);
  }

  async isSpaceLow(): Promise<boolean> {
    await using probe = this.file('probe');
    return isOutOfSpace(await orError(async () => probe.spaceGuard.require(SPARE_BYTES)));
  }

  /** Returns the bytes now in the directory, and the free space of its file system or volume. */
  async usage(): Promise<{ bytes: number; freeBytes: number }> {
    const names = await readdir(this.directory);
    const sizes = await Promise.all(
      names.map(async (name) => {
        // A file that was removed meanwhile takes no space.
        const facts = await stat(join(this.directory, name)).catch(() => undefined);
        return facts?.size ?? 0;
      }),
    );
    const { freeBytes } = await readDiskSpace(this.directory);
    const belowLimit = Math.max(0, bytesBelowLimit(this.directory));
    return { bytes: sizes.reduce((sum, size) => sum + size, 0), freeBytes: Math.min(freeBytes, belowLimit) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#touching);
    await rm(this.directory, { recursive: true, force: true });
  }
}

export class SpoolFile implements AsyncDisposable {
  readonly path: string;
  readonly spaceGuard: SpaceGuard;

  constructor(path: string, kind?: 'snapshot') {
    this.path = path;
    const root = dirname(dirname(path));
    this.spaceGuard = new SpaceGuard(path, (shortage) => spoolRefusal(root, shortage), kind);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _spaceGuard = this.spaceGuard;
    await rm(this.path, { force: true });
  }
}

async function sweep(root: string, owner: SpoolOwner): Promise<void> {
  for (const name of await readdir(root)) {
    const path = join(root, name);
    if (await isAbandoned(name, path, owner, Date.now())) await rm(path, { recursive: true, force: true });
  }
}
