import { readKeys, type KeysResult } from '@etcd-ops/actions/reads';
import { momentSource, namesObjects, type KeysRequest } from '@etcd-ops/actions/selection';
import type { KeyValue } from '@etcd-ops/core';
import { commandForWord } from '../options/near-misses.ts';
import { ByteOutput } from '../output/byte-output.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { say } from '../output/say.ts';
import { withDeletion } from './key-selection.ts';
import { requestOf } from './keys-request.ts';
import { openDecryption } from './open-decryption.ts';
import { pairPrinter, type PairPrinter } from './print-pairs.ts';
import { keysAt, openReadContext } from './read-context.ts';
import { given, momentFields } from './remote-reads.ts';
import { settleWords } from './selection-words.ts';
import { sortedRange } from './sorted-keys.ts';
import type { GetOptions } from './get-flags.ts';

const EMPTY_VALUE = new Uint8Array(0);

/**
 * Runs `etcd-ops get`: prints keys and values as `etcdctl get` does, from a past state in the backups or from the live cluster. `words` are
 * the positional arguments: keys, or Kubernetes objects such as `deploy/web`.
 */
export async function runGet(options: GetOptions, words: readonly string[]): Promise<void> {
  const decryption = await openDecryption(options);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(options, { opened, signal: cancel.signal, encryption: decryption?.config });
  // An argument such as `pods` can be an etcd key or a Kubernetes kind. To tell which, the command normally looks at the keys that existed
  // at the selected point in time. That is impossible if --before-delete has no value (''), because the point in time then depends on what
  // the argument means. In that case, the command looks at the keys of the newest restorable state.
  const backupKeyLookup = keysAt(
    options.beforeDelete === '' ? { allowOlder: true, isLookup: true } : momentFields(options),
    context,
  );
  const keyLookup = options.live && 'backups' in context ? momentSource(context.cluster!.moment) : backupKeyLookup;
  const settled = await settleWords(options, words, keyLookup);
  // With `end: true`, a second key is the end of a range, as in etcdctl.
  const request = requestOf(settled, { end: true });
  const moment = momentFields(withDeletion(settled.options, request));
  const found = await readKeys({ ...request, ...moment, ...readLimitFields(options) }, context);
  const output = new ByteOutput(process.stdout);
  const decrypt = (pair: KeyValue): KeyValue => decryption?.pair(pair) ?? pair;
  const format = chooseFormat(options, namesObjects(request));
  // `printed` is the number of printed keys. It stays undefined with --count-only, and if the reader has closed the pipe.
  let printed: number | undefined;
  if (options.countOnly && (format === 'simple' || format === 'tables')) await output.write(`${await found.count()}\n`);
  else if (format === 'tables') {
    const { printTables } = await import('./print-tables.ts');
    const tableJob = { options, request, asked: moment, facts: found.moment.facts, context, decrypt, output };
    printed = await printTables(pairsOf(found.moment, options), tableJob);
  } else {
    const basePrinter = await choosePrinter(options, format, namesObjects(request));
    const printer: PairPrinter = { ...basePrinter, pair: (pair, isFirst) => basePrinter.pair(decrypt(pair), isFirst) };
    printed = await printPairs(found, { options, output, printer });
  }
  await output.flush();
  decryption?.assertAllDecrypted();
  // With --count-only, do not search the history for a hint about missing keys. Scripts use that flag to check quickly whether a key
  // exists.
  if (printed !== undefined) await found.explainMissing({ isEmpty: printed === 0 });
  if (printed === 0 && request.prefix === undefined) sayNotFound(request, found.moment.facts.revision);
  // A user of kubectl may type `get backups` and mean another command.
  const [word = ''] = words;
  if (printed === 0 && /^(?:backups|snapshots|pins|clusters|members|status|health)$/.test(word)) {
    const meant = `etcd-ops ${commandForWord(word) ?? word}`;
    say({ en: `get reads keys. Did you mean \`${meant}\`?`, zh: `get 读取的是 key。是否想写 \`${meant}\`？` });
  }
}

type PairFormat = Exclude<GetOptions['output'], 'wide'>;

/** Chooses between key-value pairs and tables of objects. Outside a terminal only `wide` gives tables, because scripts parse the pairs. */
function chooseFormat(options: GetOptions, isObjects: boolean): PairFormat | 'tables' {
  const { output, outputText, keysOnly, printValueOnly, hex } = options;
  if (output !== 'simple' && output !== 'wide') return output;
  const wantsTables = output === 'wide' || (outputText?.toLowerCase() !== 'simple' && process.stdout.isTTY);
  return wantsTables && isObjects && !keysOnly && !printValueOnly && !hex ? 'tables' : 'simple';
}

/** Returns the request fields that limit how much is read. The restorer service can sort and limit only by key. */
function readLimitFields(options: GetOptions): object {
  const { live, destination, countOnly, limit, sortBy, order } = options;
  return given({
    live,
    destination,
    keysOnly: printsOnlyKeys(options) || undefined,
    countOnly: countOnly || undefined,
    limit: limit > 0 && sortBy === 'KEY' && !countOnly ? limit : undefined,
    order: sortBy === 'KEY' ? order : undefined,
  });
}

function sayNotFound(request: KeysRequest, revision: number): void {
  const isObjects = namesObjects(request);
  say({
    en: `No such ${isObjects ? 'object' : 'key'} at revision ${revision}`,
    zh: `revision ${revision} 没有这样的${isObjects ? '对象' : ' key'}`,
  });
}

/**
 * Chooses the printer for an output format. `yaml` always prints Kubernetes objects. `json` prints objects only if the keys were selected
 * as objects.
 */
async function choosePrinter(options: GetOptions, format: PairFormat, isObjects: boolean): Promise<PairPrinter> {
  if (format === 'yaml' || (format === 'json' && isObjects)) {
    const { objectPrinter } = await import('./print-objects.ts');
    return objectPrinter(format, say);
  }
  return pairPrinter(format, { ...options, isTerminal: process.stdout.isTTY });
}

/** Prints the pairs and returns their number. Returns undefined if only the count was requested, or if the output pipe was closed. */
async function printPairs(
  { moment, count: countKeys }: KeysResult,
  { options, output, printer }: { options: GetOptions; output: ByteOutput; printer: PairPrinter },
): Promise<number | undefined> {
  const { limit, countOnly } = options;
  let printed = 0;
  await output.write(printer.begin(moment.facts));
  if (!countOnly) {
    for await (const pair of pairsOf(moment, options)) {
      for (const part of printer.pair(pair, printed === 0)) if (!(await output.write(part))) return undefined;
      // A `limit` of 0 means no limit, and is never reached.
      if (++printed === limit) break;
    }
  }
  // Counting the keys takes another read. It is needed only if some were not printed, and the format shows the count.
  const hasPrintedAll = !countOnly && printed !== limit;
  const needsCount = options.output !== 'simple';
  const count = hasPrintedAll || !needsCount ? printed : await countKeys();
  await output.write(printer.end({ count, printed }));
  return countOnly ? undefined : printed;
}

/** Reads only the pairs that will be printed. */
async function* pairsOf(moment: KeysResult['moment'], options: GetOptions): AsyncGenerator<KeyValue, void, undefined> {
  const { sortBy, order } = options;
  const descending = order === 'DESCEND';
  if (!printsOnlyKeys(options)) return yield* sortedRange(moment, {}, { sortBy, descending });
  for await (const { key, modRevision } of moment.keys({ descending })) {
    yield { key, modRevision, createRevision: 0, version: 0, value: EMPTY_VALUE, lease: 0n };
  }
}

/** Returns whether the output is only a list of keys in key order. */
function printsOnlyKeys({ keysOnly, output, sortBy }: GetOptions): boolean {
  return keysOnly && output === 'simple' && sortBy === 'KEY';
}
