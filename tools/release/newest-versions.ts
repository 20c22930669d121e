// Asks npm, pnpm and Go for newer releases. Each function works in an empty folder with an empty cache, because the clients answer from
// their caches when the registry is unreachable.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { tempDir } from '../../packages/local-servers/src/temp-dir.ts';

export interface Releases {
  /** The newest release that needs no change of code or of a release line. */
  compatible: string;
  newest: string;
}

export const compareVersions = new Intl.Collator('en', { numeric: true }).compare;

/** Returns the output of a command. @throws Error with the command's own error, unless it exits with one of `codes`. */
async function run(cwd: string, [program, ...words]: string[], codes = [0]): Promise<string> {
  const caches = { npm_config_cache: 'cache', pnpm_config_cache_dir: 'cache', GOMODCACHE: join(cwd, 'cache') };
  const child = spawn(program!, words, { cwd, env: { ...process.env, ...caches }, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (codes.includes(child.exitCode ?? -1)) return stdout;
  throw new Error(`${program} failed: ${(stderr.trim() || stdout.trim()).split('\n')[0]}`);
}

/** Returns the releases of npm packages, given their pinned versions. A package that the registry does not have is left out. */
export async function askNpm(pinned: ReadonlyMap<string, string>): Promise<Map<string, Releases>> {
  await using folder = tempDir('etcd-ops-outdated-');
  const dependencies = Object.fromEntries([...pinned].map(([name, version]) => [name, `^${version}`]));
  writeFileSync(join(folder.path, 'package.json'), JSON.stringify({ dependencies }));
  // npm lists every package that is not installed, and exits with code 1 both then and after an error.
  const output = await run(folder.path, ['npm', 'outdated', '--json'], [0, 1]);
  const { error, ...listed } = JSON.parse(output) as Record<
    string,
    { wanted: string; latest: string; summary?: string }
  >;
  if (error !== undefined) throw new Error(`npm failed: ${error.summary}`);
  return new Map(
    Object.entries(listed).map(([name, { wanted, latest }]) => [name, { compatible: wanted, newest: latest }]),
  );
}

/** Returns the releases of a Go module. Only the releases of the pinned minor version count as compatible. */
export async function askGo(module: string, pinned: string): Promise<Releases> {
  await using folder = tempDir('etcd-ops-outdated-');
  const output = await run(folder.path, ['go', 'list', '-m', '-versions', module]);
  const releases = output.match(/(?<= v)\d+\.\d+\.\d+(?=\s)/g)?.toSorted(compareVersions) ?? [];
  if (!releases.includes(pinned)) throw new Error(`Go does not list the release ${pinned} of ${module}`);
  const compatible = releases.findLast((version) => version.startsWith(pinned.replace(/\d+$/, '')))!;
  return { compatible, newest: releases.at(-1)! };
}

/** Returns the Go toolchain that a release of a module names in its go.mod. */
export async function askToolchain(module: string, version: string): Promise<Releases> {
  await using folder = tempDir('etcd-ops-outdated-');
  const path = await run(folder.path, ['go', 'list', '-m', '-f', '{{.GoMod}}', `${module}@v${version}`]);
  const named = readFileSync(path.trim(), 'utf8').match(/(?<=^go |^toolchain go)[\d.]+/gm);
  if (named === null) throw new Error(`${module} names no version of Go`);
  const newest = named.toSorted(compareVersions).at(-1)!;
  return { compatible: newest, newest };
}

/** Returns the indirect libraries that `pnpm update` would add to the lockfile, each as `name@version`. */
export async function askPnpm(root: string): Promise<string[]> {
  await using folder = tempDir('etcd-ops-outdated-');
  const manifests = ['pnpm-*.yaml', '.pnpmfile.cjs', 'patches', '{.,*,*/*}/package.json'];
  for (const path of globSync(manifests, { cwd: root, exclude: ['node_modules', 'dist'] })) {
    cpSync(join(root, path), join(folder.path, path), { recursive: true });
  }
  const locked = (): Set<string> =>
    new Set(readFileSync(join(folder.path, 'pnpm-lock.yaml'), 'utf8').match(/(?<=^ {2}'?)@?[\w./-]+@\d[\w.+-]*/gm));
  const before = locked();
  const flags = ['--recursive', '--no-save', '--lockfile-only', '--ignore-scripts'];
  await run(folder.path, ['pnpm', 'update', ...flags]);
  return [...locked()].filter((library) => !before.has(library));
}
