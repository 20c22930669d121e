import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { crc32 } from 'node:zlib';
import type { Fault } from './faults.ts';

interface Span {
  start: { line: number; column: number };
  end: { line: number; column: number };
}

/** The part of Stryker's instrumenter that is used here. It counts lines from 0. */
interface Instrumenter {
  instrument(
    files: { name: string; content: string; mutate: Span[] }[],
    options: object,
  ): Promise<{
    files: { name: string; content: string }[];
    mutants: { id: string; fileName: string; location: Span; replacement: string; status?: string }[];
  }>;
}

/** Nearly all strings are texts for people, and the compiler refuses most emptied objects and invented arrays. */
const LEFT_OUT = ['StringLiteral', 'ObjectLiteral', 'ArrayDeclaration'];

/**
 * Rewrites files below `root`, so that each fault can be switched on while they run. A line is chosen by its text, so that changes
 * elsewhere in its file leave the sample as it is.
 */
export async function plantFaults(
  paths: readonly string[],
  { root, stryker, every }: { root: string; stryker: string; every: number },
): Promise<Fault[]> {
  const main = join(stryker, 'node_modules', '@stryker-mutator', 'instrumenter', 'dist', 'src', 'index.js');
  const library = (await import(pathToFileURL(main).href)) as { Instrumenter: new (log: object) => Instrumenter };
  const instrumenter = new library.Instrumenter(new Proxy({}, { get: () => () => false }));
  const linesOf = new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8').split('\n')]));
  const sources = [...linesOf].map(([name, lines]) => ({
    name,
    content: lines.join('\n'),
    mutate: lines.flatMap((text, line) =>
      crc32(text.trim()) % every === 0 ? { start: { line, column: 0 }, end: { line, column: text.length } } : [],
    ),
  }));
  const options = { plugins: null, excludedMutations: LEFT_OUT, ignorers: [] };
  const { files, mutants } = await instrumenter.instrument(sources, options);
  for (const { name, content } of files) writeFileSync(join(root, name), content);
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ id, fileName: path, location: { start, end }, replacement }) => {
      const lines = linesOf.get(path)!;
      const text = lines[start.line]!;
      const twinsBefore = lines.slice(0, start.line).filter((other) => other === text).length;
      const name = JSON.stringify([path, text, twinsBefore, start.column, end.column, replacement]);
      return { id, name, path, line: start.line + 1, original: text.slice(start.column, end.column), replacement };
    });
}
