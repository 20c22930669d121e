import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@etcd-ops/core';

const FILE = 'fast-clock.json';
/** The smallest clock error that is recorded. With a smaller error, the active daemon's lease cannot wrongly appear expired. */
const AHEAD_MS_MIN = 60_000;
/** The maximum age of a recorded clock error. A running standby records the error again at each poll, so an older value is outdated. */
const AGE_MS_MAX = 60_000;

/**
 * Records in the state directory how far this host's clock is ahead of the backup store's clock. `status` reads the value from there. It
 * cannot measure the difference itself, because that takes a long-running standby daemon.
 */
export async function noteFastClock(stateDir: string, aheadMs: number, atMs = Date.now()): Promise<void> {
  if (aheadMs < AHEAD_MS_MIN) return;
  // Ignore write errors, because a full disk must not stop a standby from monitoring the active daemon.
  await writeFileAtomic(join(stateDir, FILE), Buffer.from(JSON.stringify({ aheadMs, atMs }))).catch(() => undefined);
}

/**
 * Returns how far this host's clock is ahead of the store's clock, as a standby has recorded it. Returns 0 if there is no recent
 * measurement, or if the clock was set back after the measurement.
 */
export async function readFastClockMs(stateDir: string, nowMs = Date.now()): Promise<number> {
  try {
    const { aheadMs, atMs } = JSON.parse(await readFile(join(stateDir, FILE), 'utf8')) as Record<
      'aheadMs' | 'atMs',
      number
    >;
    return Number.isFinite(aheadMs) && Math.abs(nowMs - atMs) < AGE_MS_MAX ? aheadMs : 0;
  } catch {
    return 0;
  }
}
