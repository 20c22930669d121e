import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@etcd-ops/core';

const FILE = 'fast-clock.json';
/** The smallest clock error that is recorded. A smaller error cannot make a writer record appear expired. */
const AHEAD_MS_MIN = 60_000;
/** The maximum age of a recorded clock error. A running standby records the error again at each poll, so an older value is outdated. */
const AGE_MS_MAX = 60_000;

/**
 * Records how far this host's clock is ahead of the store's clock. `status` reads this value, because only a long-running standby can
 * measure the difference.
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
