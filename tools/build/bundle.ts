import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { buildPages } from '../../packages/console/src/build-pages.ts';
import { rolldown, type OutputAsset, type OutputChunk, type Plugin } from 'rolldown';

const ROOT = join(import.meta.dirname, '..', '..');

/** Files that the program starts, or loads by name. */
const ENTRIES = {
  main: 'packages/cli/src/bundled.ts',
  start: 'packages/cli/src/start.ts',
  'code-cache': 'packages/cli/src/code-cache.ts',
  'copy-thread': 'packages/core/src/file-io/copy-thread.ts',
  'scan-thread': 'packages/core/src/operations/moments/scan-thread.ts',
  'sha256-worker': 'packages/core/src/operations/compact/sha256-worker.ts',
};

/**
 * The core package loads Alibaba's OSS SDK with `createRequire`, which bundlers do not follow. The build replaces that call with `require`.
 */
const OSS_SDK = {
  file: 'packages/core/src/storage/oss/oss-sdk.ts',
  written: `createRequire(import.meta.url)('ali-oss')`,
  followed: `require('ali-oss')`,
};

/** Matches the modules that every command loads, including the command definitions. They are bundled into one file instead of a hundred. */
const BASE =
  /\/packages\/(?:cli\/src\/(?:options\/(?!core-packing|etcd-spec|unknown-names)[a-z-]+|commands\/command-list)|core\/src\/(?:storage\/providers\/providers|operations\/retention\/policy)|texts\/src\/parse\/(?:values|endpoints|paths|locations|local-repositories|service-names)|texts\/src\/(?:language|language-env|localize|layout|usage-error))\.ts$/;

/** Number of bundles kept, for processes that still run from older ones. */
const KEPT = 5;

/** etcd3 reads these files from `../proto`, relative to its own code. In the bundle that code is in `lib`. */
const ETCD3_PROTO = 'packages/cli/node_modules/etcd3/proto';

/**
 * Bundles all sources and libraries into a few files. A command then starts in half the time, and needs 30 MB less memory, than when it
 * loads six hundred modules (docs/internals/DESIGN.md).
 *
 * The files are written to `<directory>/<name>/lib`, where the name is a hash of their contents. A process that still runs from an older
 * bundle can therefore find the chunks that it has not loaded yet.
 *
 * @returns the name of the bundle.
 */
export async function bundleProgram(directory: string): Promise<string> {
  const files = await bundledFiles();
  const name = contentHash(files);
  const home = join(directory, name);
  for (const [path, content] of files) writeIfNew(join(home, path), content);
  sweep(directory, name);
  return name;
}

async function bundledFiles(): Promise<Map<string, string>> {
  await using bundle = await rolldown({
    cwd: ROOT,
    input: ENTRIES,
    platform: 'node',
    // Leave out two unused libraries. urllib loads proxy-agent only for its own proxy option, which etcd-ops never sets. Azure's SDK loads
    // Arrow only for listings in Arrow format.
    external: [/^node:/, 'apache-arrow', 'proxy-agent'],
    plugins: [{ name: 'oss-sdk', transform: withOssSdk }, separateLazyIndexes()],
    // Disable the warning about a module that is imported both dynamically and statically, which is harmless here.
    checks: { ineffectiveDynamicImport: false },
  });
  const { output } = await bundle.generate({
    // Use CommonJS, because only scripts can be loaded with a code cache of all their functions (packages/cli/src/bundled.ts).
    format: 'cjs',
    strict: true,
    // `import()` in a script makes Node print a warning about an experimental loader.
    dynamicImportInCjs: false,
    codeSplitting: { groups: [{ name: 'options', test: BASE }] },
    entryFileNames: 'lib/[name].js',
    chunkFileNames: 'lib/[name]-[hash].js',
    // V8 keeps the source text in memory, and uses two bytes for every character if a single character needs two.
    charset: 'ascii',
    comments: { legal: true, annotation: false, jsdoc: false },
  });
  const files = new Map(output.map((file) => [file.fileName, textOf(file)]));
  for (const name of readdirSync(join(ROOT, ETCD3_PROTO))) {
    files.set(`proto/${name}`, readFileSync(join(ROOT, ETCD3_PROTO, name), 'utf8'));
  }
  for (const [path, content] of await buildPages()) files.set(`dist/${path}`, content);
  // The program reads its version from the package.json above the code.
  const { version } = JSON.parse(readFileSync(join(ROOT, 'packages/service-kit/package.json'), 'utf8')) as {
    version: string;
  };
  return files.set('package.json', `${JSON.stringify({ type: 'commonjs', version })}\n`);
}

/**
 * Returns a plugin that gives `import()` its own copy of a package's index file. A dynamically imported index becomes a chunk that depends
 * on all files of the package. Without the copy, every static import of that index would also load all those files, instead of only the
 * files that it uses.
 */
function separateLazyIndexes(): Plugin {
  const mark = '?lazy';
  return {
    name: 'separate-lazy-indexes',
    async resolveDynamicImport(name, importer) {
      const index = name.startsWith('@etcd-ops/') ? await this.resolve(name, importer) : null;
      return index && `${index.id}${mark}`;
    },
    load: {
      filter: { id: /\?lazy$/ },
      handler: (id) => ({ code: readFileSync(id.slice(0, -mark.length), 'utf8'), moduleType: 'ts' }),
    },
  };
}

function withOssSdk(code: string, id: string): string | undefined {
  if (id !== join(ROOT, OSS_SDK.file)) return undefined;
  if (!code.includes(OSS_SDK.written)) {
    throw new Error(`${OSS_SDK.file} no longer loads ali-oss as tools/build/bundle.ts expects`);
  }
  return code.replace(OSS_SDK.written, OSS_SDK.followed);
}

function textOf(file: OutputChunk | OutputAsset): string {
  // Escape the remaining non-ASCII characters. `charset` does not change comments, and licence comments contain people's names.
  if (file.type === 'chunk') return file.code.replaceAll(/[^\0-\x7f]/g, escaped);
  return typeof file.source === 'string' ? file.source : Buffer.from(file.source).toString();
}

function escaped(letter: string): string {
  return `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function contentHash(files: ReadonlyMap<string, string>): string {
  const hash = createHash('sha256');
  const byPath = [...files].toSorted(([left], [right]) => (left < right ? -1 : 1));
  for (const [path, content] of byPath) hash.update(`${path}\0${content.length}\0${content}`);
  return hash.digest('hex').slice(0, 16);
}

/** Writes a file unless it already has this content, because a process may be running from the existing file. */
function writeIfNew(path: string, content: string): void {
  try {
    if (readFileSync(path, 'utf8') === content) return;
  } catch {
    mkdirSync(dirname(path), { recursive: true });
  }
  writeFileSync(path, content);
}

function sweep(directory: string, current: string): void {
  const now = new Date();
  utimesSync(join(directory, current), now, now);
  const homes = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const madeAt = new Map(homes.map(({ name }) => [name, statSync(join(directory, name)).mtimeMs]));
  const byAge = [...madeAt].toSorted(([, left], [, right]) => right - left);
  for (const [name] of byAge.slice(KEPT)) rmSync(join(directory, name), { recursive: true });
}

if (import.meta.main) {
  const [directory] = process.argv.slice(2);
  if (directory === undefined) throw new Error('usage: bundle.ts <directory>');
  console.log(await bundleProgram(directory));
}
