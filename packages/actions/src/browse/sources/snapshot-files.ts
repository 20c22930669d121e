import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import {
  EtcdOpsError,
  fileDigest,
  MomentCache,
  withTimeout,
  type MomentCacheOptions,
  type ScratchDirectory,
} from '@etcd-ops/core';
import type { SnapshotPlan, SnapshotState } from '../schemas/snapshots.ts';
import { parseMomentId, type ClusterSource } from './cluster-source.ts';

export interface WantedSnapshot {
  source: ClusterSource;
  /** The point in time, written as revision@timeline, such as `48210377@2`. */
  moment: string;
  /** If true, the snapshot's revision is bumped above any that clients may have seen. */
  safeBump: boolean;
}

interface SnapshotFile {
  path: string;
  bytes: number;
  sha256: string;
}

interface Entry {
  progress: Omit<Extract<SnapshotState, { state: 'writing' }>, 'state'>;
  ready: SnapshotFile | undefined;
  file: Promise<SnapshotFile>;
  /** This timer deletes the file. */
  expiry?: NodeJS.Timeout;
}

/** Number of finished snapshot files to keep. Each is as large as the database. */
const FILES_KEPT = 2;
/** How long a finished file is kept after the last request for its state. */
const KEPT_MS = 3_600_000;
/** How long a request waits for the file before it returns the progress. */
const WRITE_WAIT_MS = 100;

/** Writes past states as standard etcd snapshot files, one at a time, and keeps the newest files for a while for download. */
export class SnapshotFiles implements AsyncDisposable {
  readonly #cache: MomentCacheOptions;
  readonly #cancel = new AbortController();
  readonly #files = new Map<string, Entry>();
  /** The temporary directory, which is created when the first file is written. */
  #scratch: ScratchDirectory | undefined;
  /** Settles when the most recently requested file is written or has failed. The next write waits for it. */
  #lastWrite: Promise<unknown> = Promise.resolve();
  #lastFileNumber = 0;

  constructor(cache: MomentCacheOptions) {
    this.#cache = cache;
  }

  /** Estimates the size of a file and the time to write it, without writing anything. */
  async plan({ source, moment, safeBump }: WantedSnapshot): Promise<SnapshotPlan> {
    return await snapshotsOf(source).plan(parseMomentId(moment), safeBump);
  }

  /** Starts writing the file unless it exists, and returns the progress. A failure is thrown once, and the next call tries again. */
  async state(wanted: WantedSnapshot): Promise<SnapshotState> {
    const name = snapshotCacheKey(wanted);
    const entry = this.#files.get(name) ?? this.#startWriting(name, wanted);
    try {
      await withTimeout(entry.file, WRITE_WAIT_MS);
    } catch (error) {
      this.#files.delete(name);
      throw error;
    }
    const { ready, progress, expiry } = entry;
    // Restart the timer that deletes the file, so that this caller also has the full time to download it.
    expiry?.refresh();
    if (ready === undefined) return { state: 'writing', ...progress };
    return { state: 'ready', name: fileName(wanted), bytes: ready.bytes, sha256: ready.sha256 };
  }

  /** @throws EtcdOpsError STORE_NOT_FOUND when the file was not written, or was removed since. */
  async open(wanted: WantedSnapshot): Promise<{ name: string; bytes: number; content: Readable }> {
    const ready = this.#files.get(snapshotCacheKey(wanted))?.ready;
    if (ready === undefined) {
      throw new EtcdOpsError('STORE_NOT_FOUND', {
        message: { en: 'The snapshot file does not exist any more', zh: '该快照文件已不存在' },
        remedy: { en: 'Generate the file again.', zh: '请重新生成。' },
      });
    }
    return { name: fileName(wanted), bytes: ready.bytes, content: createReadStream(ready.path) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#cancel.abort();
    await this.#lastWrite;
    await this.#scratch?.[Symbol.asyncDispose]();
  }

  #startWriting(name: string, { source, moment, safeBump }: WantedSnapshot): Entry {
    const progress = { phase: 'wait', bytesDone: 0, bytesTotal: 0 };
    const previousWrite = this.#lastWrite;
    const write = async (): Promise<SnapshotFile> => {
      await previousWrite;
      // The temporary directory is created inside the on-disk cache of restored states. If this process is killed, the cache deletes the
      // leftover files when it next opens a state.
      this.#scratch ??= await new MomentCache(this.#cache).scratch();
      const path = join(this.#scratch.path, `${++this.#lastFileNumber}.db`);
      const { bytes } = await snapshotsOf(source).write(path, parseMomentId(moment), {
        safeBump,
        signal: this.#cancel.signal,
        onProgress: (phase, bytesDone, bytesTotal) => Object.assign(progress, { phase, bytesDone, bytesTotal }),
      });
      Object.assign(progress, { phase: 'hash', bytesDone: 0, bytesTotal: bytes });
      const sha256 = await fileDigest(path, (read) => (progress.bytesDone += read));
      return (entry.ready = { path, bytes, sha256 });
    };
    const file = write();
    const entry: Entry = { progress, ready: undefined, file };
    this.#files.set(name, entry);
    this.#lastWrite = file.then(
      () => this.#scheduleRemoval(name, entry),
      // A failed write is reported by `state`, and must not block the next write.
      () => undefined,
    );
    return entry;
  }

  /** Deletes the oldest finished files beyond `FILES_KEPT` now, and starts the timer that deletes this one. */
  #scheduleRemoval(name: string, entry: Entry): void {
    const finished = [...this.#files].filter(([, one]) => one.ready !== undefined);
    for (const [older, one] of finished.slice(0, Math.max(0, finished.length - FILES_KEPT))) this.#remove(older, one);
    entry.expiry = setTimeout(() => this.#remove(name, entry), KEPT_MS).unref();
  }

  /** Deletes a finished snapshot file. A download in progress is not affected, because it has the file open. */
  #remove(name: string, entry: Entry): void {
    // The timer may fire after the entry was removed, or replaced by a newer file with the same name.
    if (this.#files.get(name) !== entry || entry.ready === undefined) return;
    this.#files.delete(name);
    void rm(entry.ready.path, { force: true });
  }
}

function snapshotsOf({ snapshots, facts }: ClusterSource): NonNullable<ClusterSource['snapshots']> {
  if (snapshots !== undefined) return snapshots;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The console cannot write snapshot files for ${facts.name}`,
      zh: `控制台不能为 ${facts.name} 生成快照文件`,
    },
    remedy: { en: 'Use `etcd-ops restore --to-file`.', zh: '请使用 `etcd-ops restore --to-file`。' },
  });
}

function snapshotCacheKey({ source, moment, safeBump }: WantedSnapshot): string {
  return JSON.stringify([source.facts.name, moment, safeBump]);
}

/** Returns the name of the download, such as `prod-48210377.db`. */
function fileName({ source, moment }: WantedSnapshot): string {
  return `${source.facts.name.replaceAll(/[^\w.-]+/g, '_')}-${parseMomentId(moment).revision}.db`;
}
