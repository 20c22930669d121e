import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** How long logs are kept. The limit is an age, not a count, so that many attempts to reproduce a failure cannot evict its logs. */
const KEPT_MS = 30 * 24 * 3_600_000;

/** Returns the path of this run's log folder, which is created only if a test fails. Also deletes the log folders of old runs. */
export function newLogFolder(parent: string, now = new Date()): string {
  for (const name of existsSync(parent) ? readdirSync(parent) : []) {
    const changedMs = statSync(join(parent, name), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (changedMs < now.getTime() - KEPT_MS) rmSync(join(parent, name), { recursive: true, force: true });
  }
  return join(parent, `${now.toISOString().replaceAll(/:|\.\d+/g, '')}-${process.pid}`);
}
