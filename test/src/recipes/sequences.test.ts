import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const repository = join(import.meta.dirname, '..', '..', '..');
const PAGES = globSync(['*.md', '{docs,deploy}/**/*.md'], { cwd: repository });
/** A block `console` has prompts and output, so its commands are typed one by one. */
const PASTED_BLOCK = /^ *```(?:sh|bash|shell)\n(.*?)^ *```/gms;
const COMMENT = /\s#\s.*/;

/**
 * Returns the commands of a block after whose failure a shell would go on with the next step. Independent examples are no steps: they
 * stand in paragraphs of their own, or each has a comment at its end.
 */
function unguardedSteps(block: string): string[] {
  const paragraphs = block
    .replaceAll(/^ *#.*\n|\\\n/gm, '')
    .replaceAll(/<<'?(\w+)'?(.*)\n[^]*?^ *\1$/gm, '$2')
    .replaceAll(/\s#\s.*|'[^']*'|"[^"]*"/g, (text) => text.replaceAll(/[\n;]/g, ' '))
    .split(/\n\s*\n/);
  return paragraphs.flatMap((paragraph) => {
    const lines = paragraph.trim().split(/\n\s*/);
    // A script that reads an exit code decides for itself.
    if (paragraph.includes('$?') || lines.every((line) => COMMENT.test(line) && !/&&\s+#/.test(line))) return [];
    const steps = lines.slice(lines.findIndex((line) => !line.startsWith('export ')));
    // An interactive zsh takes a comment for a command, so not even that may follow the &&.
    return steps.filter(
      (line, index) => /; (?!do\b|done\b)/.test(line) || line.endsWith('&&') !== index < steps.length - 1,
    );
  });
}

test.for<[string, string[]]>([
  ['mv a b\nstart', ['mv a b']],
  ['mv a b; start', ['mv a b; start']],
  ['mv a b && # aside\nstart # anew', ['mv a b && # aside']],
  ['mv a b &&\nexport A=1\nstart', ['export A=1']],
  ['mv a b &&', ['mv a b &&']],
  ['export A=1\nmv a \\\n b &&\nstart', []],
  ['apt install # Debian\ndnf install # Red Hat', []],
  ['status\n\nlist', []],
])('%j has the unguarded steps %j', ([block, expected]) => {
  expect(unguardedSteps(block)).toEqual(expected);
});

test('in each sequence of the manual, && lets a failed step stop the rest', () => {
  const blocks = PAGES.flatMap((page) =>
    [...readFileSync(join(repository, page), 'utf8').matchAll(PASTED_BLOCK)].map(([, block]) => ({
      page,
      block: block!,
    })),
  );
  expect(blocks.length).toBeGreaterThan(100);
  expect(blocks.flatMap(({ page, block }) => unguardedSteps(block).map((line) => `${page}: ${line}`))).toEqual([]);
});

test('the product joins commands only with shellSequence, unless they are independent', () => {
  const sources = globSync('{packages,services}/*/src/**/*.{ts,tsx}', { cwd: repository });
  const joined = sources.flatMap(
    (path) =>
      readFileSync(join(repository, path), 'utf8').match(/\S+\.map\(shell(?:Line|Command)\)\.join\((?!'\\n\\n')/g) ??
      [],
  );
  // Each of these saves other volumes from their deletion, so a volume that is already gone must not stop the rest.
  expect(joined.filter((code) => !code.includes('keepCommands'))).toEqual([]);
});
