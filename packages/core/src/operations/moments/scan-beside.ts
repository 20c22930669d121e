import { on } from 'node:events';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { BESIDE_BYTES_MIN } from '../../base/file-copy/copy-beside.ts';
import type { RunChecksums } from '../../base/run-checksums.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { buffersOf, scanRows, type ScannedRows } from './scan-rows.ts';

/** Same extension as this file: JavaScript in the bundle, TypeScript in the sources. */
const THREAD = new URL(`./scan-thread${extname(import.meta.url)}`, import.meta.url);

export interface ScanJob {
  path: string;
  lower: { path: string; bytes: number; runs: RunChecksums | undefined } | undefined;
}

/**
 * As `scanRows`; a large file is read and checked on another thread while this one uses the rows. A batch is valid until the next one is
 * requested.
 * @param lower what the file was opened with.
 */
export async function* scanRowsBeside(
  file: BoltFile,
  lower: LowerFile | undefined,
  bytesMin = BESIDE_BYTES_MIN,
): AsyncGenerator<ScannedRows, void, undefined> {
  let done = 0;
  if (file.fileBytes >= bytesMin) {
    const { path } = file;
    const job: ScanJob = { path, lower: lower && { path: lower.path, bytes: lower.bytes, runs: lower.runs?.expected } };
    const worker = new Worker(THREAD, { workerData: job, resourceLimits: { maxYoungGenerationSizeMb: 2 } });
    try {
      for await (const [rows] of on(worker, 'message', { close: ['exit'] }) as AsyncIterable<[ScannedRows | null]>) {
        if (rows === null) return;
        yield rows;
        done++;
        worker.postMessage(rows, buffersOf(rows));
      }
    } catch {
      // An error loses its class between threads. The scan below meets it again, or finishes the work if a file only lost its name.
    } finally {
      await worker.on('error', () => undefined).terminate();
    }
  }
  let used: ScannedRows | undefined;
  for (used of scanRows(file, () => used)) {
    if (done-- <= 0) yield used;
  }
}
