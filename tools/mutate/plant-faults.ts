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

/** Rewrites files below `root`, so that each fault within one line can be switched on while they run. */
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

/** Matches a condition that changes something: by an assignment, or by a call that is not known to be a mere question. */
const HAS_EFFECT =
  /[^=!<>]=[^=>]|\+\+|--|await |(?<![\w#])(?!#?(?:is|has)(?:[A-Z]|\()|(?:includes|startsWith|endsWith|equals|some|every)\()[\w#]+(?:\?\.)?\(/;

/**
 * Lets each condition report its value to `noteValue` of `take-turn.ts`. To put `false` in place of a condition changes nothing for a test in
 * which it is never true, so that test need not run.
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
