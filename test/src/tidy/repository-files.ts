import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** A text file of the repository; the path is relative to its root and has forward slashes. */
export interface RepositoryFile {
  readonly path: string;
  readonly text: string;
}

/** Names that are skipped, whether they are folders or files. In a Git worktree, `.git` is a file. */
const skipped = new Set(['.git', '.tools', '.turbo', 'node_modules', 'dist', 'coverage']);
const textBytesMax = 1024 * 1024;

/** Reads every text file, committed or not, so that a violation is found before the commit. */
export function readRepository(root: string): RepositoryFile[] {
  return readDirectory(root, '').toSorted((left, right) => (left.path < right.path ? -1 : 1));
}

function readDirectory(root: string, directory: string): RepositoryFile[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry): RepositoryFile[] => {
    const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
    if (skipped.has(entry.name)) return [];
    if (entry.isDirectory()) return readDirectory(root, path);
    // Pages link to images, which have no text to check.
    if (entry.isFile() && path.endsWith('.png')) return [{ path, text: '' }];
    if (!entry.isFile() || statSync(join(root, path)).size > textBytesMax) return [];
    const text = readFileSync(join(root, path), 'utf8');
    return text.includes('\0') ? [] : [{ path, text }];
  });
}

/** `packages/core` of `packages/core/src/index.ts`; undefined for files that belong to the root. */
export function packageDirectory(path: string): string | undefined {
  return /^(?:(?:packages|services)\/[^/]+|tools\/docs|test\/(?:kit|servers)|test|bench)(?=\/)/.exec(path)?.[0];
}

export function isTestFile(path: string): boolean {
  return path.endsWith('.test.ts') || path.includes('/testing/');
}

export function isTypeScript(path: string): boolean {
  return /\.tsx?$/.test(path);
}
