import { existsSync, readdirSync } from 'node:fs';
import { lstat, mkdir, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { makeDirectories } from '../../base/make-directories.ts';
import { occupies, WORK_INSIDE } from '../../formats/datadir/broken-name.ts';
import { systemErrorCode } from '../../storage/common/local-errors.ts';
import { StageLock, isAtWork, readMarker, type StageMarker } from './stage-marker.ts';
import { clearRemains, inheritRemains, occupied, remainsAt, removeRemains } from './stage-remains.ts';

const CONTENT = 'content';
/** The target directories that restores in this process are currently using. */
const activeTargets = new Set<string>();

interface PrepareOptions {
  request?: string | undefined;
  /** Called with the marker of a killed restore that left files in this working directory, before those files are removed. */
  onStale?: (marker: Partial<StageMarker>) => Promise<void>;
  signal?: AbortSignal | undefined;
}

/**
 * A directory that appears atomically. It is built at the path `content` inside a temporary working directory, and `publish` renames it to
 * the target in one step.
 *
 * - If the target does not exist, it is built in `<target>.part` and renamed. An existing empty target, such as a mounted volume, is kept.
 *   Its content is then built in `<target>/.etcd-ops.part`, and the single entry in `content` is moved into the target.
 * - A working directory that a killed restore left behind is deleted. If the working directory is in use, or was not created by a restore,
 *   the new restore is refused.
 * - Each restore gives its `content` directory a unique name. If a restore that appeared dead resumes, it therefore finds nothing to write
 *   to, and cannot delete what another restore is building.
 */
export class StagedDirectory {
  readonly target: string;
  readonly #work: string;
  /** True if the target already exists, so that the working directory is inside it rather than beside it. */
  readonly #inside: boolean;
  /** The parent directories that were created for the target, deepest first. */
  readonly #madeParents: string[];
  #contentName: string;
  #lock: StageLock | undefined;
  /** The path to which `publish` has moved the content. */
  #publishedPath: string | undefined;

  private constructor(target: string, inside: boolean, content: string, madeParents: string[] = []) {
    this.target = target;
    this.#inside = inside;
    this.#work = workDirOf(target, inside);
    this.#contentName = content;
    this.#madeParents = madeParents;
  }

  /** Directory to build in. */
  get content(): string {
    return join(this.#work, this.#contentName);
  }

  /** @throws EtcdOpsError TARGET_OCCUPIED when the target contains data, or another restore is working on it. */
  static async prepare(
    path: string,
    { request, onStale = async () => undefined, signal }: PrepareOptions = {},
  ): Promise<StagedDirectory> {
    const target = resolve(path);
    if (activeTargets.has(target)) throw occupied(target, 'another restore in this process is using it');
    activeTargets.add(target);
    let stage: StagedDirectory | undefined;
    try {
      const inside = await requireAbsentOrEmpty(target);
      // The target exists, so this restore works inside it. But a killed restore may have run before the target was created or mounted, and
      // left its working directory next to the target. Delete that directory.
      if (inside) await removeRemains(workDirOf(target, false), { onStale, signal });
      const lock = new StageLock(workDirOf(target, inside), request);
      stage = new StagedDirectory(target, inside, contentName(lock), inside ? [] : await makeParents(target));
      stage.#lock = lock;
      await stage.#begin(lock, { onStale, signal });
      return stage;
    } catch (error) {
      await stage?.close().catch(() => undefined);
      activeTargets.delete(target);
      throw error;
    }
  }

  /** Whether another process is working on this target for the same request, either inside the target or beside it. */
  static async isAtWork(path: string, request: string): Promise<boolean> {
    for (const inside of [true, false]) {
      const work = workDirOf(resolve(path), inside);
      const marker = await readMarker(work);
      if (marker.request === request && (await isAtWork(work, marker))) return true;
    }
    return false;
  }

  /**
   * Returns the leftovers of a killed restore at this target without changing them, or undefined if there are none.
   * @throws EtcdOpsError TARGET_OCCUPIED if that restore is still running.
   */
  static async leftAt(path: string, signal?: AbortSignal): Promise<StagedDirectory | undefined> {
    const target = resolve(path);
    if (activeTargets.has(target)) throw occupied(target, 'another restore in this process is using it');
    for (const inside of [true, false]) {
      const work = workDirOf(target, inside);
      const marker = await remainsAt(work, signal);
      if (marker === undefined || marker === 'foreign') continue;
      const names = (await readdir(work)).filter((name) => name.startsWith(CONTENT));
      // Prefer the content that is named after the marker's owner. After an interrupted takeover, it still has an earlier owner's name.
      const own = `${CONTENT}-${marker.id}`;
      return new StagedDirectory(target, inside, names.includes(own) ? own : (names[0] ?? own));
    }
    return undefined;
  }

  /** Takes over the working directory of a restore that appears to be dead. If that restore is still running, it notices the loss. */
  async takeOver(request: string): Promise<void> {
    const { note } = await readMarker(this.#work);
    const lock = new StageLock(this.#work, request);
    await lock.take(note);
    this.#lock = lock;
    // Rename the content after the new lock, so that the previous owner no longer finds it.
    const oldContent = this.content;
    this.#contentName = contentName(lock);
    // The content is missing if the killed restore had already moved it to the target.
    if ((await entryType(oldContent)) !== undefined) await rename(oldContent, this.content);
    await clearRemains(this.#work, [...lock.names, this.#contentName]);
  }

  /** Stops using the working directory without deleting anything, so that the next restore finds it as it is. */
  leave(): void {
    this.#lock?.[Symbol.dispose]();
  }

  /** Stores recovery data in the marker file, for a later restore to use if this process is killed. */
  async note(note?: StageMarker['note']): Promise<void> {
    await this.refuseIfLost();
    await this.#lock?.note(note);
  }

  /** Returns whether another restore has taken over the directory, because this process appeared dead. */
  async isLost(): Promise<boolean> {
    return (await this.#lock?.isLost()) === true;
  }

  /** Renames `content` to the target, durably. Everything in it must be synced already. */
  async publish(): Promise<void> {
    await this.refuseIfLost();
    const entries = await readdir(this.content);
    let from = this.content;
    let to = this.target;
    if (this.#inside) {
      // The target itself must stay, so only the single entry of the content is moved into it.
      if (entries.length !== 1) {
        throw new Error(
          `${this.content} contains ${entries.length} entries, but only one can be moved to the target atomically`,
        );
      }
      from = join(this.content, entries[0]!);
      to = join(this.target, entries[0]!);
    }
    // Check that the target is still absent, because rename(2) would replace a file or an empty directory that another process has created.
    if ((await entryType(to)) !== undefined) {
      throw occupied(this.target, `another process created ${basename(to)} during the restore`);
    }
    await rename(from, to);
    this.#publishedPath = to;
    await syncDirectory(dirname(to));
  }

  /** Deletes the working directory, with the content unless `publish` has moved it to the target. */
  async close(): Promise<void> {
    try {
      await rm(this.content, { recursive: true, force: true });
      // Release the working directory, and stop its heartbeat, only after the cleanup. Otherwise another restore could start there during
      // the cleanup.
      await this.#lock?.release();
      if (this.#publishedPath === undefined) {
        // Nothing was restored, so remove the parents that were created for the target, if they are still empty.
        for (const parent of this.#madeParents) await rmdir(parent).catch(() => undefined);
      }
      await syncDirectory(dirname(this.#work)).catch(() => undefined);
    } finally {
      this.leave();
      activeTargets.delete(this.target);
    }
  }

  /** Deletes the restored files, even if they were already moved to the target. */
  async discard(): Promise<void> {
    try {
      if (this.#publishedPath !== undefined && !(await this.isLost())) {
        await rm(this.#publishedPath, { recursive: true, force: true });
      }
    } finally {
      this.#publishedPath = undefined;
      await this.close();
    }
  }

  /** @throws EtcdOpsError TARGET_OCCUPIED if another restore has taken over the directory (see `isLost`). */
  async refuseIfLost(): Promise<void> {
    if (await this.isLost()) {
      throw occupied(this.target, 'this restore was unresponsive, so another restore took over its directory');
    }
  }

  /** Creates the working directory, or takes over that of a killed restore. */
  async #begin(
    lock: StageLock,
    { onStale, signal }: Required<Pick<PrepareOptions, 'onStale' | 'signal'>>,
  ): Promise<void> {
    const isNew = await mkdir(this.#work, { mode: 0o700 }).then(
      () => true,
      (error: unknown) => {
        if (systemErrorCode(error) === 'EEXIST') return false;
        throw error;
      },
    );
    if (isNew) {
      await lock.take();
    } else {
      const left = await remainsAt(this.#work, signal);
      if (left === 'foreign') {
        throw occupied(
          this.#work,
          'the restore needs this path as its working directory, but it was not created by an etcd-ops restore',
        );
      }
      if (left === undefined) throw occupied(this.#work, 'another restore was using it until just now');
      await inheritRemains(this.#work, { lock, left, onStale });
      // The cleanup is done, so rewrite the marker without the previous owner's recovery data.
      await this.note();
    }
    await mkdir(this.content, { mode: 0o700 });
  }
}

function contentName({ id }: StageLock): string {
  return `${CONTENT}-${id}`;
}

function workDirOf(target: string, inside: boolean): string {
  return inside ? join(target, WORK_INSIDE) : `${target}.part`;
}

/**
 * Checks that a member's directories can be restored into, without changing anything. It is used while planning, and applies the same rules
 * as the restore itself.
 * @throws EtcdOpsError if a path is not a directory, or is not empty.
 */
export async function refuseOccupiedMember({
  dataDir,
  walDir,
}: {
  dataDir: string;
  walDir?: string | undefined;
}): Promise<void> {
  await requireAbsentOrEmpty(dataDir);
  // A killed restore may already have moved its WAL directory to the final path. That is not an error, because the next restore deletes
  // that WAL.
  const wasBegun = [true, false].some((inside) => existsSync(workDirOf(dataDir, inside)));
  if (walDir !== undefined && !wasBegun) await requireAbsentOrEmpty(walDir);
}

/** Returns false if the target does not exist, and true if it is an empty directory. Otherwise it throws. */
async function requireAbsentOrEmpty(target: string): Promise<boolean> {
  const type = await entryType(target);
  if (type === undefined) return false;
  if (type === 'other') throw occupied(target, 'it is not a directory');
  if (type === 'dangling') throw occupied(target, 'it is a symbolic link whose target does not exist');
  const occupants = readdirSync(target).filter(occupies);
  if (occupants.length > 0) {
    throw occupied(
      target,
      `it contains '${occupants[0]}'${occupants.length > 1 ? ` and ${occupants.length - 1} more` : ''}`,
    );
  }
  return true;
}

/**
 * Creates the target's parent directories with the permissions of `mkdir -p`, because etcd may run as another user and must be able to
 * traverse them. The target itself is private.
 */
async function makeParents(target: string): Promise<string[]> {
  const parent = dirname(target);
  const topmostMade = await makeDirectories(parent, 0o755);
  if (topmostMade === undefined) return [];
  const made: string[] = [];
  for (let path = parent; path.length >= topmostMade.length; path = dirname(path)) made.push(path);
  for (const path of made) await syncDirectory(dirname(path));
  return made;
}

async function entryType(path: string): Promise<'directory' | 'dangling' | 'other' | undefined> {
  let isLink = false;
  try {
    const found = await lstat(path);
    if (!found.isSymbolicLink()) return found.isDirectory() ? 'directory' : 'other';
    isLink = true;
    // Listing the link throws if it does not lead to a directory. A link to an empty directory is a valid target.
    readdirSync(path);
    return 'directory';
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === 'ENOENT') return isLink ? 'dangling' : undefined;
    if (code === 'ENOTDIR') return 'other';
    throw error;
  }
}
