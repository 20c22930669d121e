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

/** The Stryker mutators that are not used. Nearly all strings are messages, and the compiler rejects most mutated objects and arrays. */
const LEFT_OUT = ['StringLiteral', 'ObjectLiteral', 'ArrayDeclaration'];

/** Instruments the files below `root`, so that each single-line fault can be activated at run time. */
export async function plantFaults(
  paths: readonly string[],
  { root, stryker }: { root: string; stryker: string },
): Promise<Fault[]> {
  const main = join(stryker, 'node_modules', '@stryker-mutator', 'instrumenter', 'dist', 'src', 'index.js');
  const library = (await import(pathToFileURL(main).href)) as { Instrumenter: new (log: object) => Instrumenter };
  const instrumenter = new library.Instrumenter(new Proxy({}, { get: () => () => false }));
  const linesOf = new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8').split('\n')]));
  const sources = [...linesOf].map(([name, lines]) => ({
    name,
    content: lines.join('\n'),
    mutate: lines.map((text, line) => ({ start: { line, column: 0 }, end: { line, column: text.length } })),
  }));
  const options = { plugins: null, excludedMutations: LEFT_OUT, ignorers: [] };
  const { files, mutants } = await instrumenter.instrument(sources, options);
  const faults = mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ id, fileName: path, location: { start, end }, replacement }) => {
      const lines = linesOf.get(path)!;
      const text = lines[start.line]!;
      const twinsBefore = lines.slice(0, start.line).filter((other) => other === text).length;
      const name = JSON.stringify([path, text, twinsBefore, start.column, end.column, replacement]);
      const original = text.slice(start.column, end.column);
      return { id, name, path, line: start.line + 1, lineHash: crc32(text.trim()), original, replacement };
    });
  for (const { name, content } of files) writeFileSync(join(root, name), withNotedValues(content, faults));
  return faults;
}

/** Matches a condition that may have a side effect: it has an assignment, or a call that is not known to be read-only. */
const HAS_EFFECT =
  /[^=!<>]=[^=>]|\+\+|--|await |(?<![\w#])(?!#?(?:is|has)(?:[A-Z]|\()|(?:includes|startsWith|endsWith|equals|some|every)\()[\w#]+(?:\?\.)?\(/;

/**
 * Makes each condition report its value to `noteValue` in `take-turn.ts`. This lets tests be skipped: if a condition is never true in a
 * test, replacing the condition with `false` cannot affect that test.
 */
export function withNotedValues(
  code: string,
  faults: readonly Pick<Fault, 'id' | 'original' | 'replacement'>[],
): string {
  const constants = new Map(
    faults
      .filter(({ original, replacement }) => /^(?:true|false)$/.test(replacement) && !HAS_EFFECT.test(original))
      .map(({ id, replacement }) => [id, replacement === 'true']),
  );
  return code.replaceAll(/\((stryCov_9fa48\(([^)]*)\)), /g, (whole, count: string, ids: string) => {
    const own = (JSON.parse(`[${ids}]`) as string[]).flatMap((id) =>
      constants.has(id) ? [[id, constants.get(id)]] : [],
    );
    return own.length === 0
      ? whole
      : `(${count}, globalThis.noteValue?.(${JSON.stringify(own)}) ?? ((value) => value))(`;
  });
}
