import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** Linux reports memory to the host two seconds after it became free (mm/page_reporting.c, PAGE_REPORTING_DELAY). */
const REPORTED_AFTER_MS = 2_300;
const CHUNK = Buffer.alloc(64 * 1024, 1);

/**
 * A virtual machine returns free memory to its host, and the next process that needs it pays for that: a copy takes twice as long. So this
 * waits until no report is due, which would hit some runs and not others, and then uses and frees as much memory as the next run needs.
 */
export async function touchMemory(bytes: number, directory: string): Promise<void> {
  await delay(REPORTED_AFTER_MS);
  const path = join(directory, 'touched');
  {
    await using file = await open(path, 'wx');
    for (let done = 0; done < bytes; done += CHUNK.length) await file.write(CHUNK);
  }
  await rm(path);
}
