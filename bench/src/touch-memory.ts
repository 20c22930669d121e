import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** Linux reports memory to the host two seconds after it became free (mm/page_reporting.c, PAGE_REPORTING_DELAY). */
const REPORTED_AFTER_MS = 2_300;
/** A run that needs less memory than this is too short for the wait to be worthwhile. */
const BYTES_MIN = 32 * 1024 * 1024;
const CHUNK = Buffer.alloc(64 * 1024, 1);

/**
 * Prepares free memory for the next run. A virtual machine returns free memory to its host, which slows down the next process that needs
 * it: a copy takes twice as long. That would affect only some runs. So this function waits until the free memory has been returned, and
 * then allocates and frees as much as the next run needs.
 */
export async function touchMemory(bytes: number, directory: string): Promise<void> {
  if (bytes < BYTES_MIN) return;
  await delay(REPORTED_AFTER_MS);
  const path = join(directory, 'touched');
  {
    await using file = await open(path, 'wx');
    for (let done = 0; done < bytes; done += CHUNK.length) await file.write(CHUNK);
  }
  await rm(path);
}
