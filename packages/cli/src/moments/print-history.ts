import type { HistoryResult } from '@etcd-ops/actions/reads';
import { EtcdOpsError, keyText, type HistoryEntry, type KeyValue } from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';
import { changeLine, formatBytes, formatCount, formatExactTime, ownText, terminalLanguage } from '@etcd-ops/texts';
import { memoryOfLive, PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import { hex } from '../inspect/inspection.ts';
import { ByteOutput } from '../output/byte-output.ts';
import type { DecryptedValues } from './decrypted-values.ts';
import type { HistoryFolder } from './fold-history.ts';
import { diffText } from './render-diff.ts';

interface HistoryPrintOptions {
  diff: boolean;
  output: 'table' | 'json';
  decryption: DecryptedValues | undefined;
  /** Hides routine and repeated entries. Without it, every entry is printed. */
  folder?: HistoryFolder | undefined;
}

type Change = Pick<HistoryEntry, 'key' | 'put'>;

const TABLE_HEADER = {
  en: `     revision  time                       change         size  lease             key\n`,
  zh: `     revision  时间                       操作           大小  租约              key\n`,
};
const NO_CHANGE = { en: 'The backups contain no changes to the selected keys.\n', zh: '备份中没有所选 key 的变更。\n' };

/** Prints the entries of `etcd-ops history`, each as soon as it is found, because a history may be long. */
export async function printHistory(
  { origin, entries, earlier }: HistoryResult,
  { diff, output: format, decryption, folder }: HistoryPrintOptions,
): Promise<void> {
  const output = new ByteOutput(process.stdout);
  const lastValues = new LastValues();
  let entryCount = 0;
  const decrypted = <Entry extends Pick<HistoryEntry, 'put'>>(entry: Entry): Entry =>
    decryption && entry.put ? { ...entry, put: decryption.pair(entry.put) } : entry;
  if (format === 'json') await output.write(documentStart(origin));
  // `earlier` yields each key's value from before the listed range. --diff compares the key's first listed change with that value.
  else if (diff && earlier !== undefined) for await (const entry of earlier()) lastValues.replace(entry);
  for await (const stored of entries) {
    const entry = diff ? decrypted(stored) : stored;
    const previousPair = diff ? lastValues.replace(stored) : undefined;
    const previousValue = previousPair && decrypted({ put: previousPair }).put.value;
    if (format === 'table' && entryCount === 0) await output.write(ownText(TABLE_HEADER));
    const { isShown = true, before: runSummary } = folder?.next(stored) ?? {};
    if (runSummary !== undefined) await output.write(ownText(runSummary));
    if (!isShown) {
      entryCount++;
      continue;
    }
    const text =
      format === 'json'
        ? `${entryCount === 0 ? '' : ','}\n${entryDocument(entry, diff)}`
        : entryLine(entry) + noteLine(entry) + (diff ? await diffText(previousValue, entry.put?.value) : '');
    entryCount++;
    // `write` returns false once the reader has closed the pipe.
    if (!(await output.write(text))) return;
  }
  if (format === 'json') await output.write('\n]}\n');
  else if (entryCount === 0) await output.write(ownText(NO_CHANGE));
  for (const line of folder?.end() ?? []) await output.write(ownText(line));
  await output.flush();
  if (diff) decryption?.assertAllDecrypted();
}

function noteLine({ note }: NotedEntry): string {
  const line = note === undefined ? '' : changeLine(note, terminalLanguage());
  return line === '' ? '' : `${' '.repeat(15)}${line}\n`;
}

/** Remembers the most recent value of each key, so that --diff can compare the next value with it. */
class LastValues {
  readonly #values = new Map<string, KeyValue>();
  readonly #bytesMax = PLAN_MEMORY.budget;
  #bytes = 0;

  replace({ key, put }: Change): KeyValue | undefined {
    const name = key.toString('latin1');
    const previousValue = this.#values.get(name);
    const memoryOf = (pair: KeyValue | undefined): number => (pair === undefined ? 0 : memoryOfLive(name, pair));
    this.#bytes += memoryOf(put) - memoryOf(previousValue);
    if (put === undefined) this.#values.delete(name);
    else this.#values.set(name, put);
    if (this.#bytes <= this.#bytesMax) return previousValue;
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: {
        en: `The selected keys need more than ${formatBytes(this.#bytesMax)} of memory, which is too much to compare`,
        zh: `这些 key 需要超过 ${formatBytes(this.#bytesMax)} 的内存`,
      },
      remedy: { en: 'Use a more specific prefix, or omit --diff.', zh: '请指定更长的前缀，或去掉 --diff。' },
    });
  }
}

/** Formats one line of the history. A time with `<` means that the revision was written at or before that time. */
function entryLine({ revision, key, put, storedBytes, reachedMs, isTimeClose }: HistoryEntry): string {
  const time = reachedMs === undefined ? '' : `${isTimeClose ? ' ' : '<'}${formatExactTime(reachedMs)}`;
  const size = put === undefined ? '' : formatBytes(storedBytes);
  const lease = put === undefined || put.lease === 0n ? '' : hex(put.lease);
  const change = put === undefined ? 'delete' : put.version === 1 ? 'create' : 'put';
  return `${formatCount(revision).padStart(13)} ${time.padEnd(26)} ${change.padEnd(6)}  ${size.padStart(9)}  ${lease.padEnd(16)}  ${keyText(key)}\n`;
}

/** Returns the JSON of `origin` without its closing brace, followed by the start of the `history` array. */
function documentStart(origin: { cluster?: string; timeline?: number }): string {
  const unclosed = JSON.stringify(origin).slice(0, -1);
  return `${unclosed}${unclosed === '{' ? '' : ','}"history":[`;
}

function entryDocument(
  { revision, key, put, storedBytes, reachedMs, isTimeClose, timeline, note }: NotedEntry,
  withValue: boolean,
): string {
  const time = reachedMs === undefined ? undefined : new Date(reachedMs).toISOString();
  return JSON.stringify({
    revision,
    timeline,
    ...(isTimeClose ? { time } : { before: time }),
    key: keyText(key),
    change: put === undefined ? 'delete' : 'put',
    ...(put === undefined ? {} : { bytes: storedBytes, version: put.version, createRevision: put.createRevision }),
    ...(put === undefined || put.lease === 0n ? {} : { lease: hex(put.lease) }),
    ...note,
    ...(put === undefined || !withValue ? {} : { value: Buffer.from(put.value).toString('base64') }),
  });
}
