import { tryParseJson } from '@etcd-ops/core';
import { diffArrays } from 'diff';

/** Values with more changed lines than this are shown in full, because the time for a diff grows with the square of that number. */
const CHANGED_LINES_MAX = 2_000;
const NO_LINE_BREAK = String.raw`\ No newline at end of value`;

/** Returns all lines: `- ` before removed, `+ ` before added, and two spaces before unchanged ones. */
export function diffLines(old: string[], fresh: string[]): string[] {
  const parts = diffArrays(old, fresh, { maxEditLength: CHANGED_LINES_MAX });
  if (parts === undefined) return [...old.map((line) => `- ${line}`), ...fresh.map((line) => `+ ${line}`)];
  return parts.flatMap(({ added, removed, value }) =>
    value.map((line) => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );
}

/**
 * Splits two texts into lines for a diff, so that different texts never have equal lines. As in `diff`, a line marks the text that alone
 * has no line break at its end.
 */
export function linesOfTexts(before: string, after: string): [string[], string[]] {
  const indented = [before, after].map(linesOfText);
  const differsOnlyInSpace =
    indented[0]!.join('\n') === indented[1]!.join('\n') && before.replace(/\n$/, '') !== after.replace(/\n$/, '');
  const [old, fresh] = differsOnlyInSpace ? [splitLines(before), splitLines(after)] : indented;
  if (before.endsWith('\n') !== after.endsWith('\n')) (before.endsWith('\n') ? fresh : old)!.push(NO_LINE_BREAK);
  return [old!, fresh!];
}

function splitLines(text: string): string[] {
  return text.replace(/\n$/, '').split('\n');
}

/** Splits a text into lines. Single-line JSON is indented first, so that one changed field is one changed line. */
export function linesOfText(text: string): string[] {
  return splitLines(indentJson(text) ?? text);
}

/** Indents JSON by only inserting line breaks between values, so that numbers above 2^53 and duplicate names stay unchanged. */
function indentJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text) || text.trimEnd().includes('\n')) return undefined;
  if (tryParseJson(text) === undefined) return undefined;
  let depth = 0;
  const lineBreak = (): string => `\n${'  '.repeat(depth)}`;
  // The tokens are: a string, an empty array or object, a punctuation mark, or whitespace, which is dropped.
  return text.trim().replaceAll(/"(?:[^"\\]|\\.)*"|[[{]\s*[\]}]|[[{\]},:]|\s+/g, (part) => {
    if (part.startsWith('"') || /^[[{]\s*[\]}]$/.test(part)) return part;
    if (part === ':') return ': ';
    if (part === ',') return `,${lineBreak()}`;
    if (part === '{' || part === '[') {
      depth++;
      return part + lineBreak();
    }
    if (part === '}' || part === ']') {
      depth--;
      return lineBreak() + part;
    }
    return '';
  });
}
