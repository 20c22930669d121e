import { lstat, readdir, rm, rmdir, unlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { StatusAnswer } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { shellLine } from '@etcd-ops/texts';
import { findRestores, type FoundRestore } from './find-restores.ts';
import { withPinnedTargets } from './pinned-targets.ts';
import { restorerShell, type RestorerSettings } from './settings.ts';
import { DEFAULT_FOLDER } from './sweep-restores.ts';

/** Closes the input of a suggested command. In commands that are piped into a shell, `docker compose exec` would consume the later ones. */
const NO_INPUT = '</dev/null';
const OLD_AFTER_MS = 24 * 3_600_000;
const LISTED_MAX = 100;
const EXPIRY_PAUSE_MS = 60_000;

/** Lists the restored data directories and snapshot files that are older than a day, for `status`. */
export async function listOldRestores(
  settings: Pick<RestorerSettings, 'restoreRoots' | 'restoreShell'>,
  nowMs: number,
): Promise<Pick<StatusAnswer, 'oldRestores'>> {
  const restoreShell = restorerShell(settings);
  const old: FoundRestore[] = [];
  for await (const found of findRestores(settings.restoreRoots)) {
    if (nowMs - found.restoredAt.getTime() > OLD_AFTER_MS) old.push(found);
  }
  if (old.length === 0) return {};
  const largest = old
    .toSorted((left, right) => right.bytes - left.bytes)
    .slice(0, LISTED_MAX)
    // No command to delete a restore is suggested once etcd has been started on it.
    .map(({ path, bytes, parts, isUsed }) =>
      isUsed
        ? { path, bytes }
        : { path, bytes, command: `${restoreShell} rm -r ${shellLine(parts)} ${restoreShell && NO_INPUT}`.trim() },
    );
  const bytes = old.reduce((sum, one) => sum + one.bytes, 0);
  return { oldRestores: { host: hostname(), count: old.length, bytes, largest } };
}

/** Periodically deletes restores whose receipt has an expiry time in the past. If `restoreExpiryHours` is 0, nothing is deleted. */
export function expireRestores({ logger, clock }: ServiceContext, settings: RestorerSettings): Disposable {
  const stop = new AbortController();
  if (settings.restoreExpiryHours > 0) {
    const expire = () => removeExpired(settings.restoreRoots, new Date(clock.now()), logger);
    void repeatEvery(expire, { everyMs: EXPIRY_PAUSE_MS, atOnce: true, signal: stop.signal });
  }
  return { [Symbol.dispose]: () => stop.abort() };
}

export async function removeExpired(
  roots: readonly string[],
  now: Date,
  logger: ServiceContext['logger'],
): Promise<void> {
  for await (const found of findRestores(roots)) {
    if (found.expiresAt === undefined || found.expiresAt > now) continue;
    try {
      await removeRestore(found, roots);
      logger.info('expired-restore-removed', { path: found.path });
    } catch (error) {
      logger.warn('expired-restore-left', { path: found.path, error });
    }
  }
}

async function removeRestore({ path, parts }: FoundRestore, roots: readonly string[]): Promise<void> {
  for (const part of parts) {
    if (!(await lstat(part)).isDirectory()) {
      await unlink(part);
      continue;
    }
    // Empty the directory through a path that a symbolic link cannot redirect.
    await withPinnedTargets([{ member: '', dataDir: part }], roots, async ([pinned]) => {
      for (const name of await readdir(pinned!.dataDir)) await rm(join(pinned!.dataDir, name), { recursive: true });
    });
    await rmdir(part);
  }
  const parent = dirname(path);
  // Remove a parent that the restorer created by default, too. `rmdir` fails if it still has other content.
  if (!DEFAULT_FOLDER.test(parent) || roots.includes(parent)) return;
  for (const folder of [join(parent, 'start'), parent]) await rmdir(folder).catch(() => undefined);
}
