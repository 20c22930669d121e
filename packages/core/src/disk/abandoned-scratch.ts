// Deletes the temporary directories of killed jobs, which may hold etcd's values in plain text.
//
// A job on another host or in another container cannot be checked directly, so it touches its marker file as a heartbeat. The age of that
// file proves nothing, because clocks differ and jump. The marker must instead stay unchanged for two heartbeats of the observer's
// monotonic clock. No job waits for that. It records a *sighting* in the directory, which a later job on the same machine completes.
import { hash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tryParseJson } from '../base/lenient-json.ts';
import { pidNamespaceId, processState, type ProcessIdentity } from '../base/process-start.ts';
import { SCRATCH_PREFIX } from './space-guard.ts';

export const MARKER_FILE = 'etcd-ops-compact.json';
export const HEARTBEAT_MS = 30_000;
const SILENCE_MS = 2 * HEARTBEAT_MS;
/** A timer may fire slightly early. */
const TIMER_MARGIN_MS = 1_000;
const SCRATCH_NAME = new RegExp(`^${SCRATCH_PREFIX}[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`);

/** The folders that this process will check again. */
const watchedFolders = new Set<string>();
let ownClockId: string | undefined;

/** Removes the abandoned directories in a folder. Errors are ignored, so that the cleanup cannot fail the new job. */
export async function removeAbandoned(folder: string): Promise<void> {
  let isAnyUnknown = false;
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    if (!entry.isDirectory() || !SCRATCH_NAME.test(entry.name)) continue;
    const path = join(folder, entry.name);
    const state = await ownerState(path).catch(() => undefined);
    if (state === 'dead') await rm(path, { recursive: true, force: true }).catch(() => undefined);
    isAnyUnknown ||= state === 'unknown';
  }
  if (!isAnyUnknown || watchedFolders.has(folder)) return;
  watchedFolders.add(folder);
  // A service may not start another job for a day. The timer keeps no command from exiting.
  setTimeout(() => {
    watchedFolders.delete(folder);
    void removeAbandoned(folder);
  }, SILENCE_MS + TIMER_MARGIN_MS).unref();
}

async function ownerState(path: string): Promise<'running' | 'dead' | 'unknown'> {
  const { owner, heartbeat } = await readMarker(join(path, MARKER_FILE));
  const state = processState(owner);
  if (state !== 'unknown') return state;
  return (await unchangedForMs(path, heartbeat)) >= SILENCE_MS ? 'dead' : 'unknown';
}

/** Throws if the marker exists but cannot be read. It is missing or empty if its job is writing it, or was killed before. */
async function readMarker(path: string): Promise<{ owner: Partial<ProcessIdentity>; heartbeat: string }> {
  try {
    // Opening the file makes an NFS client refresh its cached modification time (nfs(5), close-to-open).
    const text = await readFile(path, 'utf8');
    return { owner: tryParseJson(text) ?? {}, heartbeat: String((await stat(path, { bigint: true })).mtimeNs) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return { owner: {}, heartbeat: 'none' };
    throw error;
  }
}

/** Returns for how long this machine has seen the same heartbeat. A sighting is an empty file, so that it fits on a full disk. */
async function unchangedForMs(path: string, heartbeat: string): Promise<number> {
  const prefix = `.seen_${(ownClockId ??= readClockId())}_`;
  const nowMs = Number(process.hrtime.bigint() / 1_000_000n);
  for (const name of (await readdir(path)).filter((one) => one.startsWith(prefix))) {
    const [seenHeartbeat, seenMs] = name.slice(prefix.length).split('_');
    if (seenHeartbeat === heartbeat && Number(seenMs) <= nowMs) return nowMs - Number(seenMs);
    await rm(join(path, name), { force: true });
  }
  await writeFile(join(path, `${prefix}${heartbeat}_${nowMs}`), '', { flag: 'wx' });
  return 0;
}

/**
 * Identifies the clock of `process.hrtime`. On Linux, all processes of one boot share it, apart from the offsets of a time namespace
 * (time_namespaces(7)), and it stops while the machine is suspended (clock_gettime(2), CLOCK_MONOTONIC).
 */
function readClockId(): string {
  const boot = readOrEmpty('/proc/sys/kernel/random/boot_id') || pidNamespaceId() || randomUUID();
  return hash('sha256', boot + readOrEmpty('/proc/self/timens_offsets')).slice(0, 16);
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
