import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Script } from 'node:vm';
import type { CodePack, PackIndex } from './code-pack.ts';

/** The number of bundles (builds of the program) whose compiled code is kept. `tools/build/bundle.ts` uses the same number. */
const BUNDLES_KEPT = 5;
/** The size limit of the cache. It may share a disk with etcd, and the code of all commands would take over 200 MB per bundle. */
const BYTES_MAX = 64 * 1024 * 1024;
/** A file of this name in NODE_COMPILE_CACHE removes the cache's size limit. The tests need it, because they run all commands in turn. */
const UNLIMITED = 'unlimited';

export interface CompiledChunk {
  source: string;
  script: Script;
}

/**
 * Writes V8's compiled code for the bundle's chunks into one cache file (see `PackIndex`), so that the next run starts faster. The command
 * does not fail if the cache cannot be written.
 * @param options `pack` is the previous cache file. Its code is carried over for the chunks that this run has not loaded. With `isPartial`,
 * the next run rewrites the cache.
 */
export function keepCode(
  path: string,
  compiled: ReadonlyMap<string, CompiledChunk>,
  { pack, isPartial }: { pack: CodePack | undefined; isPartial: boolean },
): void {
  const tempPath = `${path}.${process.pid}`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const index: PackIndex = { isPartial, bytes: 0, chunks: {} };
    const parts: Buffer[] = [];
    for (const name of new Set([...(pack?.names ?? []), ...compiled.keys()])) {
      const fresh = compiled.get(name);
      const chunk =
        fresh === undefined ? pack?.read(name) : { code: fresh.script.createCachedData(), source: fresh.source };
      if (chunk === undefined) continue;
      const codeAndSource = Buffer.concat([chunk.code, Buffer.from(chunk.source, 'latin1')]);
      index.chunks[name] = [index.bytes, chunk.code.length, chunk.source.length];
      index.bytes += codeAndSource.length;
      parts.push(codeAndSource);
    }
    // The four spaces are overwritten with the length of the index.
    const head = Buffer.from(`    ${JSON.stringify(index)}`, 'latin1');
    head.writeUInt32LE(head.length - 4);
    try {
      // V8 accepts any code with the right length and header, even if a crash has corrupted it. The data must therefore be synced to disk
      // before the file is renamed.
      writeFileSync(tempPath, Buffer.concat([head, ...parts]), { mode: 0o600, flush: true });
      renameSync(tempPath, path);
    } finally {
      rmSync(tempPath, { force: true });
    }
    // The path is `<cache>/etcd-ops/<bundle>/<command>`.
    const bundlesDir = dirname(dirname(path));
    removeOldBundles(bundlesDir);
    if (!existsSync(join(dirname(bundlesDir), UNLIMITED))) removeLeastUsed(bundlesDir, path);
  } catch {
    // The disk is read-only or full, so the next run compiles the code again.
  }
}

function removeOldBundles(bundlesDir: string): void {
  const newestFirst = readdirSync(bundlesDir)
    .map((name) => ({ path: join(bundlesDir, name), atMs: statSync(join(bundlesDir, name)).mtimeMs }))
    .toSorted((left, right) => right.atMs - left.atMs);
  for (const { path } of newestFirst.slice(BUNDLES_KEPT)) rmSync(path, { recursive: true, force: true });
}

/** Deletes the least recently used caches. Most mounts update access times only once a day (`relatime`), which is precise enough here. */
function removeLeastUsed(bundlesDir: string, newest: string): void {
  const others = readdirSync(bundlesDir, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const path = join(bundlesDir, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (path === newest || stats?.isFile() !== true) return [];
    return [{ path, size: stats.size, usedMs: Math.max(stats.atimeMs, stats.mtimeMs) }];
  });
  let totalBytes = statSync(newest).size;
  for (const { path, size } of others.toSorted((left, right) => right.usedMs - left.usedMs)) {
    totalBytes += size;
    if (totalBytes > BYTES_MAX) rmSync(path, { force: true });
  }
}
