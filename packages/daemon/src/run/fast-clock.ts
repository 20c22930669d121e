import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '@etcd-ops/core';

const FILE = 'fast-clock.json';
/** A smaller error lets no writer record seem expired. */
const AHEAD_MS_MIN = 60_000;
/** A standby renews the note at each poll. */
const AGE_MS_MAX = 60_000;

/** Notes how far this host's clock is ahead of the store's. A standby learns that over time, and `status` cannot. */
export async function noteFastClock(stateDir: string, aheadMs: number, atMs = Date.now()): Promise<void> {
  if (aheadMs < AHEAD_MS_MIN) return;
  // A full disk must not keep a standby from watching.
  await writeFileAtomic(join(stateDir, FILE), Buffer.from(JSON.stringify({ aheadMs, atMs }))).catch(() => undefined);
}

/** Returns 0 unless a standby has just noted a fast clock, and the clock was not set back since. */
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
