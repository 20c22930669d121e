import { tryParseJson } from '@etcd-ops/core';
import { diffArrays } from 'diff';

/** The comparison takes time in the square of the changed lines; values with more are shown whole. */
const CHANGED_LINES_MAX = 2_000;

/** Returns all lines: `- ` before removed, `+ ` before added, and two spaces before unchanged ones. */
export function diffLines(old: string[], fresh: string[]): string[] {
  const parts = diffArrays(old, fresh, { maxEditLength: CHANGED_LINES_MAX });
  if (parts === undefined) return [...old.map((line) => `- ${line}`), ...fresh.map((line) => `+ ${line}`)];
  return parts.flatMap(({ added, removed, value }) =>
    value.map((line) => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );
}

/** Single-line JSON is formatted, so that one changed field is one changed line. */
export function linesOfText(text: string): string[] {
  return (indentJson(text) ?? text).replace(/\n$/, '').split('\n');
}

/** Only inserts line breaks between values: numbers beyond 2^53 and duplicate names stay unchanged. */
function indentJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text) || text.trimEnd().includes('\n')) return undefined;
  if (tryParseJson(text) === undefined) return undefined;
  let depth = 0;
  const lineBreak = (): string => `\n${'  '.repeat(depth)}`;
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
