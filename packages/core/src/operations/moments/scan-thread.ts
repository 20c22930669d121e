import { on } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { SingleRuns } from '../../base/run-checksums.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import type { ScanJob } from './scan-beside.ts';
import { RowScanner } from './scan-rows.ts';

/** The size of the page cache. It is small, so that it fits into the CPU cache. */
const CACHE_BYTES = 256 * 1024;
/** The maximum number of batches in flight. At this limit, the thread waits until the parent returns a buffer. */
const AHEAD_MAX = 32;

/**
 * Runs the worker thread that scans a database's rows for the key index (see `ScanBeside`). If `full` is given, the thread first scans that
 * snapshot, while the database is still being restored from it. It then scans the rest of the restored database. It sends the results to
 * the parent thread, followed by null.
 *
 * The first message from the parent names the database. Later messages return the buffers of used batches.
 */
async function sendRows(full: ScanJob | undefined, port: NonNullable<typeof parentPort>): Promise<void> {
  const messages = on(port, 'message');
  const receive = async <Message>(): Promise<Message> => ((await messages.next()).value as [Message])[0];
  const database = receive<ScanJob>();
  const scanner = new RowScanner();
  let sent = 0;
  const send = async (job: ScanJob): Promise<void> => {
    const { path, lower } = job;
    const checked = lower && { ...lower, runs: lower.runs && new SingleRuns(lower.runs) };
    using file = BoltFile.open(path, { lower: checked, cacheBytes: CACHE_BYTES });
    // Do not scan the full snapshot in advance if its `key` bucket is so small that bbolt stores it inline, without a page of its own. The
    // bucket's entries would move to a new page when the restore appends to it.
    if (job === full && file.bucket(ROW_BUCKET)?.rootPage === 0) return;
    for (const rows of scanner.batches(file)) {
      port.postMessage(rows, [rows.words.buffer]);
      if (++sent >= AHEAD_MAX) scanner.spare = await receive<Int32Array<ArrayBuffer>>();
    }
  };
  if (full !== undefined) await send(full);
  await send(await database);
  port.postMessage(null);
}

// A rejection ends the thread with an error.
void sendRows(workerData as ScanJob | undefined, parentPort!);
