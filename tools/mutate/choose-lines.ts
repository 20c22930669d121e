import { execFileSync } from 'node:child_process';
import { matchesGlob } from 'node:path';

export interface Choice {
  /** Paths or globs, from the root of the checkout. */
  file?: readonly string[] | undefined;
  /** A commit. Only the lines of the working tree that differ from it are selected. */
  since?: string | undefined;
}

/** Returns each file in which to inject faults, with a function that says whether a line number is selected. */
export function chooseLines(
  files: readonly string[],
  { file: globs, since }: Choice,
  cwd = '.',
): Map<string, (line: number) => boolean> {
  const git = (...words: string[]): string => execFileSync('git', words, { cwd, encoding: 'utf8', stdio: 'pipe' });
  const chosen = new Map<string, (line: number) => boolean>();
  for (const path of files.filter((one) => globs?.some((glob) => matchesGlob(one, glob)) ?? true)) {
    // Select all lines of an untracked file, because `git diff` omits such files.
    if (since === undefined || git('ls-files', '--', path) === '') {
      chosen.set(path, () => true);
      continue;
    }
    const diff = git('diff-index', '--unified=0', since, '--', path);
    const spans = [...diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)]
      .map(([, first, count = '1']) => ({ first: Number(first), end: Number(first) + Number(count) }))
      .filter(({ first, end }) => first < end);
    if (spans.length > 0) chosen.set(path, (line) => spans.some(({ first, end }) => first <= line && line < end));
  }
  return chosen;
}
