import { on } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { SingleRuns } from '../../base/run-checksums.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { ScanJob } from './scan-beside.ts';
import { buffersOf, scanRows, type ScannedRows } from './scan-rows.ts';

/** What the scan keeps in memory: little, so that it stays in the processor's cache. */
const CACHE_BYTES = 256 * 1024;
/** With this many batches under way, the thread waits until one comes back. */
const AHEAD_MAX = 16;

/** The thread of `scanRowsBeside`: sends the batches, and then null. */
async function sendRows({ path, lower }: ScanJob, port: NonNullable<typeof parentPort>): Promise<void> {
  const returned = on(port, 'message');
  const checked = lower && { ...lower, runs: lower.runs && new SingleRuns(lower.runs) };
  using file = BoltFile.open(path, { lower: checked, cacheBytes: CACHE_BYTES });
  let spare: ScannedRows | undefined;
  let sent = 0;
  for (const rows of scanRows(file, () => spare)) {
    port.postMessage(rows, buffersOf(rows));
    if (++sent >= AHEAD_MAX) [spare] = (await returned.next()).value as [ScannedRows];
  }
  port.postMessage(null);
}

// A rejection ends the thread with an error.
void sendRows(workerData as ScanJob, parentPort!);
