import { momentSource, namesObjects, type KeysRequest } from '@etcd-ops/actions/selection';
import { selectedMoment, type KeyValue, type Moment, type StoredMoment } from '@etcd-ops/core';
import { ByteOutput } from '../output/byte-output.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { say } from '../output/say.ts';
import type { GetOptions } from './get-options.ts';
import { withDeletion } from './key-selection.ts';
import { openDecryption } from './open-decryption.ts';
import { openSource } from './open-source.ts';
import { pairPrinter, type PairPrinter } from './print-pairs.ts';
import type { RemoteKeysOptions } from './remote-keys.ts';
import { explainMissingRemotely } from './remote-reads.ts';
import { sortedRange, type ReadableKeys } from './sorted-keys.ts';
import { historyOfFlags, newestOfFlags, type SourcesContext } from './flag-sources.ts';
import { settleWords } from './selection-words.ts';
import { requestOf, wantedKeys, type WantedKeys } from './wanted-keys.ts';

const NOTHING = new Uint8Array(0);

/** Prints keys and values of a moment as `etcdctl get` does. */
export async function runGet(options: GetOptions, words: readonly string[]): Promise<void> {
  const decryption = await openDecryption(options);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = { opened, signal: cancel.signal };
  const { source, request, explainMissing } = await (options.nats === undefined ? readHere : readRemotely)(
    options,
    words,
    context,
  );
  const output = new ByteOutput(process.stdout);
  let printed: number | undefined;
  if (options.countOnly && options.output === 'simple') await output.write(`${await countKeys(source)}\n`);
  else {
    const isObjects = options.output === 'yaml' || namesObjects(request);
    const plain = await printerOf(options, isObjects);
    const printer: PairPrinter =
      decryption === undefined
        ? plain
        : { ...plain, pair: (pair, isFirst) => plain.pair(decryption.pair(pair), isFirst) };
    printed = await printPairs(source, { options, output, printer });
  }
  await output.flush();
  decryption?.assertAllDecrypted();
  // A count is how a script asks quickly whether a key exists, so the history is not searched for a hint there.
  if (printed !== undefined) await explainMissing({ isEmpty: printed === 0 });
  if (printed === 0 && request.prefix === undefined) sayNone(request, source.facts.revision);
}

interface Read {
  source: ReadableKeys;
  request: KeysRequest;
  explainMissing: WantedKeys['explainMissing'];
}

async function readHere(given: GetOptions, words: readonly string[], context: SourcesContext): Promise<Read> {
  const { opened, signal } = context;
  let opening: Promise<Moment> | undefined;
  const open = (options: GetOptions): Promise<Moment> =>
    (opening ??= (options.live ? openLive : openSource)(options, signal).then((moment) => opened.use(moment)));
  // The moment before a deletion is known only after the selection.
  const isBeforeDeletion = given.beforeDelete === '';
  const moment = isBeforeDeletion ? newestOfFlags(given, context) : momentSource(() => open(given));
  const history = given.live ? undefined : historyOfFlags(given, context);
  const settled = await settleWords(given, words, moment);
  const request = requestOf(settled, { end: true });
  const labels = isBeforeDeletion ? { sources: [history!] } : {};
  const wanted = await wantedKeys(request, given, { sources: { moments: [moment], history }, labels });
  const options = withDeletion(settled.options, { ...request, kind: wanted.kinds, labelled: wanted.labelled });
  return { source: selectedMoment(await open(options), wanted), request, explainMissing: wanted.explainMissing };
}

async function readRemotely(
  given: GetOptions,
  words: readonly string[],
  { opened, signal }: SourcesContext,
): Promise<Read> {
  const settled = await settleWords(given, words, undefined);
  const request = requestOf(settled, { end: true });
  const options = withDeletion(settled.options, request);
  const source = opened.use(await openRemote(options, { selection: request, isBare: isBare(options), signal }));
  const explainMissing = async ({ isEmpty }: { isEmpty: boolean }): Promise<void> => {
    if (isEmpty) await explainMissingRemotely(request, options, signal);
  };
  return { source, request, explainMissing };
}

function sayNone(request: KeysRequest, revision: number): void {
  const isObjects = namesObjects(request);
  say({
    en: `No such ${isObjects ? 'object' : 'key'} at revision ${revision}`,
    zh: `revision ${revision} 没有这样的${isObjects ? '对象' : ' key'}`,
  });
}

/** Loads the client of the bus only now, because it is as much code as a read of backups needs. */
async function openRemote(options: GetOptions, request: RemoteKeysOptions): Promise<ReadableKeys & AsyncDisposable> {
  const { openRemoteKeys } = await import('./remote-keys.ts');
  return await openRemoteKeys(options, request);
}

/** The running cluster, at its newest revision or at an older one that is not compacted yet. */
async function openLive(options: GetOptions, signal: AbortSignal): Promise<Moment> {
  const { openLiveMoment } = await import('./live-moment.ts');
  const live = await openLiveMoment(options, signal);
  return options.revision === undefined ? live : live.at(options.revision);
}

/** yaml always prints objects; json does so only if the keys were selected as objects. */
async function printerOf(options: GetOptions, isObjects: boolean): Promise<PairPrinter> {
  const { output } = options;
  if (isObjects && (output === 'yaml' || output === 'json')) {
    const { objectPrinter } = await import('./print-objects.ts');
    return objectPrinter(output, say);
  }
  const format = output === 'yaml' ? 'simple' : output;
  return pairPrinter(format, { ...options, isTerminal: process.stdout.isTTY });
}

/** Returns how many were printed, unless only their number was wanted or the reader went away. */
async function printPairs(
  moment: ReadableKeys,
  { options, output, printer }: { options: GetOptions; output: ByteOutput; printer: PairPrinter },
): Promise<number | undefined> {
  const { limit, countOnly } = options;
  let printed = 0;
  await output.write(printer.begin(moment.facts));
  if (!countOnly) {
    for await (const pair of pairsOf(moment, options)) {
      for (const part of printer.pair(pair, printed === 0)) if (!(await output.write(part))) return undefined;
      if (++printed === limit) break;
    }
  }
  const isWhole = !countOnly && printed !== limit;
  const needsCount = options.output !== 'simple';
  const count = isWhole || !needsCount ? printed : await countKeys(moment);
  await output.write(printer.end({ count, printed }));
  return countOnly ? undefined : printed;
}

/** Reads only the pairs that will be printed. */
async function* pairsOf(moment: ReadableKeys, options: GetOptions): AsyncGenerator<KeyValue, void, undefined> {
  const { sortBy, order } = options;
  const descending = order === 'DESCEND';
  if (!isBare(options)) return yield* sortedRange(moment, {}, { sortBy, descending });
  for await (const { key, modRevision } of moment.keys({ descending })) {
    yield { key, modRevision, createRevision: 0, version: 0, value: NOTHING, lease: 0n };
  }
}

/** Nothing but the keys is printed. */
function isBare({ keysOnly, output, sortBy }: GetOptions): boolean {
  return keysOnly && output === 'simple' && sortBy === 'KEY';
}

async function countKeys(moment: ReadableKeys): Promise<number> {
  if (moment.count !== undefined) return await moment.count();
  let count = 0;
  if (isStored(moment)) {
    // Deleted keys have rows, too. Awaiting each of a million keys would take four times as long.
    await moment.visitRows({}, ({ storedBytes }) => void (count += storedBytes > 0 ? 1 : 0));
  } else for await (const _ of moment.keys()) count++;
  return count;
}

function isStored(moment: ReadableKeys): moment is ReadableKeys & StoredMoment {
  return 'visitRows' in moment;
}
