import type { DiffResult, ValuesOfChange } from '@etcd-ops/actions/reads';
import { asBase64, keyText, type ComparedSide, type KeyChange } from '@etcd-ops/core';
import { ByteOutput } from '../output/byte-output.ts';
import { formatCount, formatNumberOf, formatReached, ownText, terminalLanguage, type Language } from '@etcd-ops/texts';
import type { DecryptedValues } from './decrypted-values.ts';
import { diffText } from './render-diff.ts';
import { noteDroppedChanges } from './timeline-notes.ts';

interface PrintChangesOptions {
  output: 'table' | 'json';
  decryption: DecryptedValues | undefined;
}

const MARKS = { created: '+', changed: '~', deleted: '-' } as const;

type ChangeWords = Record<KeyChange['change'], string>;
const CHANGE_WORDS: Record<Language, ChangeWords> = {
  en: { created: 'created', changed: 'changed', deleted: 'deleted' },
  zh: { created: '新建', changed: '修改', deleted: '删除' },
};

/** Prints the result of `etcd-ops diff`: a line for each key, the change of its value below it, and the totals at the end. */
export async function printChanges(compared: DiffResult, options: PrintChangesOptions): Promise<void> {
  const { decryption } = options;
  const output = new ByteOutput(process.stdout);
  const isJson = options.output === 'json';
  const { before, after, changes, readValues } = compared;
  const words = CHANGE_WORDS[terminalLanguage()];
  const counts = { created: 0, changed: 0, deleted: 0 };
  // A change has the field `timeline` if a later restore of the cluster discarded the change. Count these changes for a note after the
  // output.
  const dropped = { count: 0, timeline: Infinity };
  await output.write(isJson ? documentStart(before, after) : sidesText(before, after));
  const countAndFormat = (change: KeyChange, values?: ValuesOfChange): string => {
    const isFirst = counts.created + counts.changed + counts.deleted === 0;
    counts[change.change]++;
    if (change.timeline !== undefined) {
      dropped.count++;
      dropped.timeline = Math.min(dropped.timeline, change.timeline);
    }
    return isJson ? `${isFirst ? '' : ','}\n${changeDocument(change, values)}` : changeLine(change, words);
  };
  if (readValues === undefined && Symbol.iterator in changes) {
    // Wait for the output only when its buffer is full (`add` returns true). Awaiting each of 100,000 lines separately would take longer
    // than printing them. `flush` and `write` return false once the reader has closed the pipe.
    for (const change of changes) if (output.add(countAndFormat(change)) && !(await output.flush())) return;
  } else {
    for await (const change of changes) {
      const stored = await readValues?.(change);
      const decrypt = (value: Uint8Array | undefined) => value && (decryption?.value(change.key, value) ?? value);
      const values = stored && { before: decrypt(stored.before), after: decrypt(stored.after) };
      const diff = isJson || values === undefined ? '' : await diffText(values.before, values.after);
      if (!(await output.write(countAndFormat(change, values) + diff))) return;
    }
  }
  const { created, changed, deleted } = counts;
  const total = created + changed + deleted;
  // Hints about keys that may be missing come before an empty result, and otherwise after the output.
  if (total === 0) await compared.explainMissing({ isEmpty: true });
  if (isJson) await output.write(`\n],"created":${created},"changed":${changed},"deleted":${deleted}}\n`);
  else await output.write(totalsText(counts));
  await output.flush();
  if (dropped.count > 0) noteDroppedChanges(dropped.count, dropped.timeline);
  if (total > 0) await compared.explainMissing({ isEmpty: false });
  decryption?.assertAllDecrypted();
}

function changeLine({ key, change, revision, timeline }: KeyChange, words: ChangeWords): string {
  const revisionText = revision === undefined ? '' : formatCount(revision);
  const timelineNote =
    timeline === undefined
      ? ''
      : ownText({ en: `  (only in timeline ${timeline})`, zh: `  （仅见于时间线 ${timeline}）` });
  return `${MARKS[change]} ${words[change]}  ${revisionText.padStart(13)}  ${keyText(key)}${timelineNote}\n`;
}

/** Builds the JSON of a change by concatenation, because `JSON.stringify` of 100,000 objects takes longer than finding the changes. */
function changeDocument(
  { key, change, revision, storedBytes, timeline }: KeyChange,
  values: ValuesOfChange | undefined,
): string {
  const revisionText = revision === undefined ? '' : `,"revision":${revision}`;
  const timelineNote = timeline === undefined ? '' : `,"timeline":${timeline}`;
  const before = values?.before === undefined ? '' : `,"before":"${asBase64(values.before)}"`;
  const after = values?.after === undefined ? '' : `,"after":"${asBase64(values.after)}"`;
  return `{"key":${quoted(keyText(key))},"change":"${change}"${revisionText}${timelineNote},"bytes":${storedBytes}${before}${after}}`;
}

/** Quotes a key for JSON. Only quotes and backslashes need escaping, because the text of a key has no control characters. */
function quoted(text: string): string {
  return /["\\]/.test(text) ? JSON.stringify(text) : `"${text}"`;
}

function documentStart(before: ComparedSide, after: ComparedSide): string {
  const [from, to] = [before, after].map((side) => JSON.stringify(sideDocument(side)));
  return `{"from":${from},"to":${to},"changes":[`;
}

function sidesText(before: ComparedSide, after: ComparedSide): string {
  const [from, to] = [describeSide(before), describeSide(after)];
  return ownText({ en: `from ${from}\nto   ${to}\n\n`, zh: `从 ${from}\n到 ${to}\n\n` });
}

function describeSide({ revision, timeline, observedMs }: ComparedSide): string {
  const revisionName = `revision ${formatCount(revision)}`;
  const position =
    timeline === undefined
      ? revisionName
      : ownText({ en: `${revisionName} of timeline ${timeline}`, zh: `时间线 ${timeline} 的 ${revisionName}` });
  if (observedMs === undefined) return position;
  const time = formatReached(observedMs);
  return ownText({ en: `${position}, reached by ${time}`, zh: `${position}，不晚于 ${time}` });
}

function totalsText(counts: Record<KeyChange['change'], number>): string {
  const total = counts.created + counts.changed + counts.deleted;
  if (total === 0) return ownText({ en: 'No key differs.\n', zh: '没有不同的 key。\n' });
  const [created, changed, deleted] = [counts.created, counts.changed, counts.deleted].map((count) =>
    formatCount(count),
  );
  return ownText({
    en: `\n${formatNumberOf(total, 'key')}: ${created} created, ${changed} changed, ${deleted} deleted\n`,
    zh: `\n共 ${formatCount(total)} 个 key：新建 ${created} 个，修改 ${changed} 个，删除 ${deleted} 个\n`,
  });
}

function sideDocument({ revision, timeline, observedMs }: ComparedSide): object {
  return { revision, timeline, reached: observedMs === undefined ? undefined : new Date(observedMs).toISOString() };
}
