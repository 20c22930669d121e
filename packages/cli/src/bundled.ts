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
const loaded = new Map<string, { exports: unknown }>();
const compiled = new Map<string, CompiledChunk>();
const cache = cacheFile();
const pack = cache === undefined ? undefined : openCurrentPack(cache);
let hasUncachedChunk = false;

type Wrapper = (
  exports: unknown,
  require: (name: string) => unknown,
  module: unknown,
  file: string,
  directory: string,
) => void;

function load(name: string): unknown {
  if (!name.startsWith('./')) return process.getBuiltinModule(name) ?? (requireBuiltin(name) as unknown);
  const known = loaded.get(name);
  if (known !== undefined) return known.exports;
  const module = { exports: {} };
  loaded.set(name, module);
  try {
    run(name, module);
  } catch (error) {
    // Forget the chunk, as Node does. The next caller would otherwise get incomplete exports, and fail with an unrelated error.
    loaded.delete(name);
    throw error;
  }
  return module.exports;
}

function run(name: string, module: { exports: unknown }): void {
  const filename = `${HOME}${name.slice(1)}`;
  const cached = pack?.read(name);
  const source = cached?.source ?? sourceOf(name);
  const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;
  const script = new Script(source, { filename, cachedData: cached?.code, importModuleDynamically });
  const isUncached = cached === undefined || script.cachedDataRejected === true;
  hasUncachedChunk ||= isUncached;
  if (cache !== undefined && (isUncached || pack?.isPartial === true)) compiled.set(name, { source, script });
  (script.runInThisContext() as Wrapper)(module.exports, load, module, filename, HOME);
}

function sourceOf(name: string): string {
  // The bundle is ASCII, so it is read as latin1, which needs no decoding.
  return `(function (exports, require, module, __filename, __dirname) {${readFileSync(join(HOME, name), 'latin1')}\n})`;
}

/**
 * Opens the code cache only if it belongs to this build. It is enough to compare the bundle's first chunk, because that chunk refers to all
 * other chunks by their hashes.
 */
function openCurrentPack(path: string): CodePack | undefined {
  const found = openCodePack(path);
  return found?.read('./start.js')?.source === sourceOf('./start.js') ? found : undefined;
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
  if (cache === undefined || compiled.size === 0 || (hasFailed && !hasUncachedChunk)) return;
  (load('./code-cache.js') as { keepCode: typeof keepCode }).keepCode(cache, compiled, { pack, isPartial: hasFailed });
});
void (load('./start.js') as { start: typeof start }).start(process, process.env);
