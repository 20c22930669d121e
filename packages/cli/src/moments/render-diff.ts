import { diffLines, linesOfText, linesOfTexts } from '@etcd-ops/actions/reads';
import { asText } from '@etcd-ops/core';
import { CBOR_MAGIC, FRAME_MAGIC, PROTOBUF_MAGIC } from '@etcd-ops/kubernetes/magic';
import { terminalLanguage } from '@etcd-ops/texts';
import { forTerminal } from '../output/shown-bytes.ts';
import { withoutManagers } from './shown-object.ts';

/**
 * The first bytes of the formats in which an API server stores objects: built-in objects, compressed objects, and custom resources in JSON
 * or CBOR.
 */
const OBJECT_STARTS = [
  PROTOBUF_MAGIC,
  FRAME_MAGIC,
  Buffer.from('{"apiVersion":"'),
  Buffer.from('{"kind":"'),
  CBOR_MAGIC,
];

/** Returns the changes of a value as text below the line of its key. */
export async function diffText(before: Uint8Array | undefined, after: Uint8Array | undefined): Promise<string> {
  return (await diffValues(before, after)).map((line) => `      ${line}\n`).join('');
}

/**
 * Returns the changes of a value line by line: `- ` for removed, `+ ` for added, and two spaces for unchanged lines. A missing value has no
 * lines. Objects of Kubernetes are compared as YAML, and other binary data is escaped.
 */
export async function diffValues(before: Uint8Array | undefined, after: Uint8Array | undefined): Promise<string[]> {
  const [oldObject, newObject] = [await objectLines(before), await objectLines(after)];
  const [oldText, newText] = [before, after].map((value) => value && asText(value));
  if ((oldObject ?? newObject) === undefined && oldText && newText) return diffLines(...linesOfTexts(oldText, newText));
  return diffLines(oldObject ?? linesOf(before), newObject ?? linesOf(after));
}

/** Returns a Kubernetes object as lines of YAML, or undefined if the value is not a readable object. */
async function objectLines(value: Uint8Array | undefined): Promise<string[] | undefined> {
  if (value === undefined || !OBJECT_STARTS.some((start) => start.equals(value.subarray(0, start.length)))) {
    return undefined;
  }
  // These modules are loaded only for Kubernetes objects, because they slow the start of the command.
  const [{ readStoredObject }, { renderYaml }] = await Promise.all([
    import('@etcd-ops/kubernetes/objects'),
    import('../output/render-object.ts'),
  ]);
  const stored = readStoredObject(value);
  // A compressed object that cannot be unpacked is shown as raw bytes, after the reason.
  if (stored.form === 'unreadable' && stored.frameProblem !== undefined) {
    return [`(${stored.frameProblem[terminalLanguage()]})`, ...linesOf(value)];
  }
  return 'object' in stored ? renderYaml(withoutManagers(stored.object)).trimEnd().split('\n') : undefined;
}

function linesOf(value: Uint8Array | undefined): string[] {
  if (value === undefined || value.length === 0) return [];
  const text = asText(value);
  if (text === undefined) return forTerminal(value).split('\n');
  return linesOfText(text);
}
