import { posix } from 'node:path';
import { importsOf } from './imports.ts';
import { isTypeScript } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** Forbids import cycles. The linter's `import/no-cycle` is not enough: it ignores `import()`, with which every command loads its code. */
export const noImportsFormCycle: Rule = (files) => {
  const sources = new Map(files.filter(({ path }) => isTypeScript(path)).map(({ path, text }) => [path, text]));
  const finished = new Set<string>();
  const findCycles = (path: string, importers: readonly string[]): string[] => {
    const chain = [...importers, path];
    if (importers.includes(path)) {
      return [chain.slice(importers.indexOf(path)).join(' imports ')];
    }
    if (finished.has(path)) {
      return [];
    }
    const cycles = importsOf(sources.get(path) ?? '')
      .filter((name) => name.startsWith('.'))
      .flatMap((name) => findCycles(posix.join(posix.dirname(path), name), chain));
    finished.add(path);
    return cycles;
  };
  return [...sources.keys()].flatMap((path) => findCycles(path, []));
};
