import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The programs that tests run, with the arguments that print their version. */
const VERSION_ARGUMENTS = {
  etcd: ['--version'],
  etcdctl: ['version'],
  etcdutl: ['version'],
  'nats-server': ['--version'],
  age: ['--version'],
  'age-keygen': ['--version'],
  versitygw: ['--version'],
  promtool: ['--version'],
  prometheus: ['--version'],
  nats: ['--version'],
  'kube-apiserver': ['--version'],
  kubectl: ['version', '--client'],
  helm: ['version', '--template={{.Version}}'],
} as const satisfies Record<string, readonly string[]>;

export type BinaryName = keyof typeof VERSION_ARGUMENTS;

export class MissingBinaryError extends Error {
  override readonly name = 'MissingBinaryError';
}

export interface Binary {
  path: string;
  /** The version without a prefix or suffix, such as `3.5.16`. */
  version: string;
}

/** The oldest supported etcd. An older version, such as the one in Ubuntu 22.04, is treated as not installed. */
const OLDEST_ETCD = '3.4.0';

/** A closed terminal must not make a program look missing. Node's types omit this option for synchronous calls. */
const OWN_SESSION = { detached: true };

const binariesCache = new Map<string, Binary[]>();

/** Returns `$ETCD_OPS_TOOLS_DIR`, or else the `.tools` directory of the source tree. */
export function toolsDirectory(): string {
  return process.env['ETCD_OPS_TOOLS_DIR'] ?? join(import.meta.dirname, '..', '..', '..', '.tools');
}

/**
 * Finds all programs with this name below the tools directory and in PATH, one per version, oldest first. Some programs (etcd 3.6 and 3.7,
 * versitygw and nats) are built by the test setup, and only if Go is installed. They are included only with `withBuilt`, so that other
 * tests do not depend on Go.
 */
export function findBinaries(name: BinaryName, { withBuilt = false } = {}): Binary[] {
  const directories = searchedDirectories(name, withBuilt);
  const cacheKey = `${name}\0${directories.join('\0')}`;
  const cached = binariesCache.get(cacheKey);
  if (cached !== undefined) return cached;
  const byVersion = new Map<string, Binary>();
  for (const directory of directories) {
    const path = join(directory, name);
    const version = existsSync(path) ? askVersion(name, path) : undefined;
    if (version === undefined || (name === 'etcd' && compareVersions(version, OLDEST_ETCD) < 0)) continue;
    if (!byVersion.has(version)) byVersion.set(version, { path, version });
  }
  const binaries = [...byVersion.values()].toSorted((left, right) => compareVersions(left.version, right.version));
  binariesCache.set(cacheKey, binaries);
  return binaries;
}

/**
 * Returns the path of the newest installed program that matches `version`, such as `3.5` or `3.5.16`. Without `version`, all versions
 * match. Returns undefined if there is no match. A test that needs the program is then skipped, with the message from `missingBinary`.
 */
export function findBinary(name: BinaryName, version?: string): string | undefined {
  return newestBinary(name, version)?.path;
}

export function newestBinary(name: BinaryName, version?: string): Binary | undefined {
  // Programs that the test setup built are considered only if a version is requested.
  return findBinaries(name, { withBuilt: version !== undefined }).findLast(
    (binary) => version === undefined || matchesVersion(binary.version, version),
  );
}

/** Returns the message with which a test is skipped because a program is not installed. */
export function missingBinary(name: BinaryName, version?: string): string {
  return `no ${name}${version === undefined ? '' : ` ${version}`} below ${toolsDirectory()} or on PATH`;
}

function matchesVersion(version: string, wanted: string): boolean {
  return version === wanted || version.startsWith(`${wanted}.`);
}

/** Returns a negative number when `left` is the older version. */
export function compareVersions(left: string, right: string): number {
  const [a, b] = [left.split('.').map(Number), right.split('.').map(Number)];
  for (let part = 0; part < 3; part++) {
    const difference = (a[part] ?? 0) - (b[part] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

function searchedDirectories(name: BinaryName, withBuilt: boolean): string[] {
  const [debRoot, builtRoot] = [join(toolsDirectory(), 'deb'), join(toolsDirectory(), 'built')];
  const built = withBuilt ? listDirectory(builtRoot).map((program) => join(builtRoot, program, 'bin')) : [];
  const debian = listDirectory(debRoot).flatMap((suite) => [
    join(debRoot, suite, 'usr', 'bin'),
    join(debRoot, suite, 'usr', 'sbin'),
  ]);
  const servers = join(toolsDirectory(), 'servers');
  const path = (process.env['PATH'] ?? '').split(delimiter).filter((directory) => directory !== '');
  // If the directory of downloaded servers is on PATH, as under `bin/test`, and has the program, the later PATH entries are ignored.
  const areServersOnPath = path.includes(servers) && existsSync(join(servers, name));
  return [...debian, servers, ...built, ...(areServersOnPath ? path.slice(0, path.indexOf(servers)) : path)];
}

function listDirectory(path: string): string[] {
  try {
    return readdirSync(path).toSorted();
  } catch {
    return [];
  }
}

/** Returns a program's version, such as `3.5.16`, or undefined if the program cannot be run. */
export function askVersion(name: BinaryName, path: string): string | undefined {
  try {
    const output = execFileSync(path, VERSION_ARGUMENTS[name], {
      ...OWN_SESSION,
      encoding: 'utf8',
      env: { ...process.env, ETCDCTL_API: '3' },
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 10_000,
    });
    return /(\d+\.\d+\.\d+)/.exec(output)?.[1];
  } catch {
    return undefined;
  }
}
