import { mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Script } from 'node:vm';
import type { CodePack, PackIndex } from './code-pack.ts';

/** Number of bundles whose code is kept; the same as in `tools/build/bundle.ts`. */
const BUNDLES_KEPT = 5;

export interface CompiledChunk {
  source: string;
  script: Script;
}

/**
 * Writes V8's compiled code for the bundle's chunks into one cache file (see `PackIndex`), so that the next run starts faster. A cache that
 * cannot be written does not fail the command.
 * @param options `pack`: the earlier cache, whose other chunks stay. `isPartial`: the next run writes the cache again.
 */
export function keepCode(
  path: string,
  compiled: ReadonlyMap<string, CompiledChunk>,
  { pack, isPartial }: { pack: CodePack | undefined; isPartial: boolean },
): void {
  const part = `${path}.${process.pid}`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const index: PackIndex = { isPartial, bytes: 0, chunks: {} };
    const parts: Buffer[] = [];
    for (const name of new Set([...(pack?.names ?? []), ...compiled.keys()])) {
      const fresh = compiled.get(name);
      const chunk =
        fresh === undefined ? pack?.read(name) : { code: fresh.script.createCachedData(), source: fresh.source };
      if (chunk === undefined) continue;
      const both = Buffer.concat([chunk.code, Buffer.from(chunk.source, 'latin1')]);
      index.chunks[name] = [index.bytes, chunk.code.length, chunk.source.length];
      index.bytes += both.length;
      parts.push(both);
    }
    const head = Buffer.from(`    ${JSON.stringify(index)}`, 'latin1');
    head.writeUInt32LE(head.length - 4);
    try {
      // V8 accepts any code with the right length and header, so the bytes must be on disk before the file gets its name.
      writeFileSync(part, Buffer.concat([head, ...parts]), { mode: 0o600, flush: true });
      renameSync(part, path);
    } finally {
      rmSync(part, { force: true });
    }
    removeOld(dirname(dirname(path)));
  } catch {
    // A read-only or full disk: the next run compiles again.
  }
}

function removeOld(bundles: string): void {
  const byAge = readdirSync(bundles)
    .map((name) => ({ path: join(bundles, name), atMs: statSync(join(bundles, name)).mtimeMs }))
    .toSorted((left, right) => right.atMs - left.atMs);
  for (const { path } of byAge.slice(BUNDLES_KEPT)) rmSync(path, { recursive: true, force: true });
}
