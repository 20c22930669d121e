import { on } from 'node:events';
import { extname } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { BESIDE_BYTES_MIN } from '../../file-io/copy-beside.ts';
import type { RunChecksums } from '../../base/run-checksums.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { RowScanner, type ScannedRows } from './scan-rows.ts';

/** Same extension as this file: JavaScript in the bundle, TypeScript in the sources. */
const THREAD_SCRIPT = new URL(`./scan-thread${extname(import.meta.url)}`, import.meta.url);

/** The database to scan. If it is an overlay, `lower` is the full snapshot with its unchanged pages, and `runs` has that file's CRCs. */
export interface ScanJob {
  path: string;
  lower: { path: string; bytes: number; runs: RunChecksums | undefined } | undefined;
}

interface Thread {
  worker: Worker;
  /** The batches from the thread. A null marks the end. */
  messages: AsyncIterable<[ScannedRows | null]>;
  /** The full snapshot that the worker thread began to scan while the database was still being restored from it. */
  full: LowerFile | undefined;
}

/** Scans a database's rows for `buildIndex`. A worker thread reads and checks a large file while the caller processes the results. */
export class ScanBeside implements AsyncDisposable {
  readonly #bytesMin: number;
  readonly #workers: Worker[] = [];
  /** The thread that `beginWith` started before the restore was finished. */
  #earlyThread: Thread | undefined;

  constructor(bytesMin = BESIDE_BYTES_MIN) {
    this.#bytesMin = bytesMin;
  }

  /**
   * Starts scanning a full snapshot while a database is still being restored from it. The scan records page numbers, so the restore must
   * leave every row of the snapshot on its original page.
   */
  beginWith(full: LowerFile): void {
    void this.#earlyThread?.worker.terminate();
    this.#earlyThread = full.bytes >= this.#bytesMin ? this.#start(full) : undefined;
  }

  /** Yields the database's rows in batches, each valid until the next is requested. `lower` is set if `file` is an overlay. */
  async *batches(file: BoltFile, lower: LowerFile | undefined): AsyncGenerator<ScannedRows, void, undefined> {
    let nextKey: Uint8Array | undefined;
    if (file.fileBytes >= this.#bytesMin) {
      // Continue the early scan only if the restore really used that snapshot.
      const { worker, messages } =
        lower !== undefined && this.#earlyThread?.full === lower ? this.#earlyThread : this.#start();
      try {
        worker.postMessage(toScanJob(file.path, lower), []);
        for await (const [rows] of messages) {
          if (rows === null) return;
          yield rows;
          ({ nextKey } = rows);
          // Hand the buffer back to the thread for reuse.
          worker.postMessage(rows.words, [rows.words.buffer]);
        }
      } catch {
        // Ignore the worker thread's error, because an error loses its class when it is passed between threads. The code below continues
        // the scan on this thread, and normally throws the same error again. If the worker failed only because the file had been unlinked,
        // this second scan succeeds.
      } finally {
        void worker.terminate();
      }
    }
    const scanner = new RowScanner(nextKey);
    for (const rows of scanner.batches(file)) {
      yield rows;
      scanner.spare = rows.words;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }

  #start(full?: LowerFile): Thread {
    const workerData = full && toScanJob(full.path, full);
    // The module is loaded on demand, because loading takes a millisecond and most commands start no thread.
    const threads = process.getBuiltinModule('node:worker_threads');
    const worker = new threads.Worker(THREAD_SCRIPT, { workerData, resourceLimits: { maxYoungGenerationSizeMb: 2 } });
    // Without a listener, an error of the thread would crash the process. `batches` receives the error through `messages`.
    this.#workers.push(worker.on('error', () => undefined));
    return { worker, messages: on(worker, 'message', { close: ['exit'] }) as Thread['messages'], full };
  }
}

function toScanJob(path: string, lower: LowerFile | undefined): ScanJob {
  return { path, lower: lower && { path: lower.path, bytes: lower.bytes, runs: lower.runs?.expected } };
}
