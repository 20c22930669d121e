import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** An age, and no count, so that the many runs in search of a fault cannot push out the one that showed it. */
const KEPT_MS = 30 * 24 * 3_600_000;

/** Names the folder for the logs of this run, which only a failure creates, and removes those of old runs. */
export function newLogFolder(parent: string, now = new Date()): string {
  for (const name of existsSync(parent) ? readdirSync(parent) : []) {
    const changedMs = statSync(join(parent, name), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (changedMs < now.getTime() - KEPT_MS) rmSync(join(parent, name), { recursive: true, force: true });
  }
  return join(parent, `${now.toISOString().replaceAll(/:|\.\d+/g, '')}-${process.pid}`);
}
