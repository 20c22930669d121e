import { asText, loadKubernetes } from '@etcd-ops/core';
import { diffArrays } from 'diff';
import { forTerminal } from './shown-bytes.ts';
import { withoutManagers } from './shown-object.ts';

/** The comparison takes time in the square of the changed lines; values with more are shown whole. */
const CHANGED_LINES_MAX = 2_000;
/** How an API server stores built-in objects, and custom ones as JSON or CBOR. */
const OBJECT_STARTS = ['k8s\0', '{"apiVersion":"', '{"kind":"', '\u00d9\u00d9\u00f7'].map((start) =>
  Buffer.from(start, 'latin1'),
);

/** Returns the changes of a value as text below the line of its key. */
export async function diffText(before: Uint8Array | undefined, after: Uint8Array | undefined): Promise<string> {
  return (await diffValues(before, after)).map((line) => `      ${line}\n`).join('');
}

/**
 * Returns the changes of a value line by line: `- ` for removed, `+ ` for added, and two spaces for unchanged lines. A missing value has no
 * lines. Objects of Kubernetes are compared as YAML, and other binary data is escaped.
 */
export async function diffValues(before: Uint8Array | undefined, after: Uint8Array | undefined): Promise<string[]> {
  const old = (await objectLines(before)) ?? linesOf(before);
  const fresh = (await objectLines(after)) ?? linesOf(after);
  const parts = diffArrays(old, fresh, { maxEditLength: CHANGED_LINES_MAX });
  if (parts === undefined) return [...old.map((line) => `- ${line}`), ...fresh.map((line) => `+ ${line}`)];
  return parts.flatMap(({ added, removed, value }) =>
    value.map((line) => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );
}

async function objectLines(value: Uint8Array | undefined): Promise<string[] | undefined> {
  if (value === undefined || !OBJECT_STARTS.some((start) => start.equals(value.subarray(0, start.length)))) {
    return undefined;
  }
  // Loaded only for objects: most values are none, and the start of a command counts.
  const [{ readStoredObject }, { renderYaml }] = await Promise.all([
    loadKubernetes(),
    import('../output/render-object.ts'),
  ]);
  const stored = readStoredObject(value);
  return 'object' in stored ? renderYaml(withoutManagers(stored.object)).trimEnd().split('\n') : undefined;
}

/** Single-line JSON is formatted, so that one changed field is one changed line. */
function linesOf(value: Uint8Array | undefined): string[] {
  if (value === undefined || value.length === 0) return [];
  const text = asText(value);
  if (text === undefined) return forTerminal(value).split('\n');
  return (laidOut(text) ?? text).replace(/\n$/, '').split('\n');
}

/** Only inserts line breaks between values: numbers beyond 2^53 and duplicate names stay unchanged. */
function laidOut(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text) || text.trimEnd().includes('\n')) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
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
