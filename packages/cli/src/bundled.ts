import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { constants, Script } from 'node:vm';
import type { CompiledChunk, keepCode } from './code-cache.ts';
import { openCodePack, type CodePack } from './code-pack.ts';
import type { start } from './start.ts';

/**
 * Starts the bundled program, with its own cache of compiled code. V8 compiles a function when it is first called, and Node's compile cache
 * keeps only the functions that a module calls while it loads. This file therefore loads the chunks itself, and caches the code of every
 * function that the command has run. The next run of the same command compiles nothing, which halves its CPU time. A failed run calls only
 * some of the functions, so the next run writes the cache again. Without NODE_COMPILE_CACHE, or if the cache cannot be written, the chunks
 * are loaded without a cache.
 */
const HOME = import.meta.dirname;
const requireBuiltin = createRequire(import.meta.url);
const loadedChunks = new Map<string, { exports: unknown }>();
const chunksToCache = new Map<string, CompiledChunk>();
const cachePath = cacheFile();
// The pack is the opened cache file, with the source and the compiled code of each chunk.
const pack = cachePath === undefined ? undefined : openCurrentPack(cachePath);
let hasUncachedChunk = false;

type Wrapper = (
  exports: unknown,
  require: (name: string) => unknown,
  module: unknown,
  file: string,
  directory: string,
) => void;

/** Works like `require` for the chunks of the bundle. Any other name is a built-in or external module. */
function load(name: string): unknown {
  if (!name.startsWith('./')) return process.getBuiltinModule(name) ?? (requireBuiltin(name) as unknown);
  const known = loadedChunks.get(name);
  if (known !== undefined) return known.exports;
  const module = { exports: {} };
  loadedChunks.set(name, module);
  try {
    runChunk(name, module);
  } catch (error) {
    // Forget the chunk, as Node does. The next caller would otherwise get incomplete exports, and fail with an unrelated error.
    loadedChunks.delete(name);
    throw error;
  }
  return module.exports;
}

function runChunk(name: string, module: { exports: unknown }): void {
  const filename = `${HOME}${name.slice(1)}`;
  const cached = pack?.read(name);
  const source = cached?.source ?? wrappedSource(name);
  const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;
  const script = new Script(source, { filename, cachedData: cached?.code, importModuleDynamically });
  const isUncached = cached === undefined || script.cachedDataRejected === true;
  hasUncachedChunk ||= isUncached;
  // A partial pack comes from a failed run, so its chunks are cached again.
  if (cachePath !== undefined && (isUncached || pack?.isPartial === true)) chunksToCache.set(name, { source, script });
  (script.runInThisContext() as Wrapper)(module.exports, load, module, filename, HOME);
}

function wrappedSource(name: string): string {
  // The bundle is ASCII, so it is read as latin1, which needs no decoding.
  return `(function (exports, require, module, __filename, __dirname) {${readFileSync(join(HOME, name), 'latin1')}\n})`;
}

/**
 * Opens the code cache only if it belongs to this build. It is enough to compare the bundle's first chunk, because that chunk refers to all
 * other chunks by their hashes.
 */
function openCurrentPack(path: string): CodePack | undefined {
  const found = openCodePack(path);
  return found?.read('./start.js')?.source === wrappedSource('./start.js') ? found : undefined;
}

/**
 * Returns the path of the file that caches compiled code. Each command has a separate file, because commands call different functions. For
 * the same reason, a dry run has a separate file from a real run.
 */
function cacheFile(): string | undefined {
  const root = process.env['NODE_COMPILE_CACHE'];
  const [command = '', ...args] = process.argv.slice(2);
  if (root === undefined || root === '' || !/^[a-z][a-z-]{0,30}$/.test(command)) return undefined;
  const plan = args.includes('--plan') || args.includes('--dry-run') ? '-plan' : '';
  return join(root, 'etcd-ops', basename(dirname(HOME)), `${command}${plan}`);
}

process.once('exit', (exitCode) => {
  const hasFailed = exitCode !== 0;
  // A failed run replaces the cache only if a chunk was missing from it.
  if (cachePath === undefined || chunksToCache.size === 0 || (hasFailed && !hasUncachedChunk)) return;
  (load('./code-cache.js') as { keepCode: typeof keepCode }).keepCode(cachePath, chunksToCache, {
    pack,
    isPartial: hasFailed,
  });
});
void (load('./start.js') as { start: typeof start }).start(process, process.env);
