import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@etcd-ops/core';

const FILE = 'fast-clock.json';
/** A smaller clock error is ignored, because it cannot make a writer record appear expired. */
const AHEAD_MS_MIN = 60_000;
/** An older note is ignored, because a running standby renews the note at each poll. */
const AGE_MS_MAX = 60_000;

/** Records how far this host's clock is ahead of the store's clock. A standby can measure that over time, but `status` cannot. */
export async function noteFastClock(stateDir: string, aheadMs: number, atMs = Date.now()): Promise<void> {
  if (aheadMs < AHEAD_MS_MIN) return;
  // Ignore write errors, because a full disk must not stop a standby from monitoring the active daemon.
  await writeFileAtomic(join(stateDir, FILE), Buffer.from(JSON.stringify({ aheadMs, atMs }))).catch(() => undefined);
}

/**
 * Returns how far the clock is ahead, if a standby has recently recorded that and the clock was not set back since. Otherwise returns 0.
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
