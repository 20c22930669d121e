import { historyOfBackups, readHistory, type HistoryResult, type ReadContext } from '@etcd-ops/actions/reads';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { requestOf } from './keys-request.ts';
import { openDecryption } from './open-decryption.ts';
import { printHistory } from './print-history.ts';
import { openReadContext } from './read-context.ts';
import { given, isoTime } from './remote-reads.ts';
import { settleWords } from './selection-words.ts';
import { noteEarlierTimeline } from './timeline-notes.ts';
import type { HistoryOptions } from './history-flags.ts';

/** Prints every revision that changed a key, or the keys of a prefix, oldest first. */
export async function runHistory(options: HistoryOptions, words: readonly string[]): Promise<void> {
  const { since, time, revision, timeline, destination, live, diff, fields, output } = options;
  const decryption = await openDecryption(options);
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const context = await openReadContext(options, { opened, signal: cancel.signal, encryption: decryption?.config });
  // `settleWords` looks at all keys that have ever existed, to decide whether a word such as `pods` is a key or a Kubernetes kind.
  const settled = await settleWords(options, words, 'backups' in context ? historyOfBackups(context) : undefined);
  const rangeFields = given({ since: isoTime(since), time: isoTime(time), revision, timeline, destination, live });
  const detailFields = given({ values: diff || undefined, fields: fields ? undefined : false });
  // To show the difference that a key's first listed change made, its value from before the listed range is needed.
  const needsEarlier = diff && output === 'table';
  const history = await readHistory({ ...requestOf(settled), ...rangeFields, ...detailFields, needsEarlier }, context);
  // When a whole namespace is listed, routine changes by controllers are hidden. If the user specifies kinds or objects, every change is
  // shown.
  const { namespace, kind, objectName, registryPrefix } = settled.options;
  const isWholeNamespace = namespace !== undefined && (kind ?? objectName) === undefined;
  const isFolded = output === 'table' && !options.showAll && isWholeNamespace;
  const folder = isFolded ? new (await import('./fold-history.ts')).HistoryFolder(registryPrefix) : undefined;
  await printHistory({ ...history, entries: withHints(history, context) }, { diff, output, decryption, folder });
  noteEarlierTimeline(history.origin.timeline!, history.earlierTimeline);
}

/** Yields the entries, and clears the progress line before each one. At the end, it prints hints on why expected keys may be missing. */
async function* withHints({ entries, explainMissing }: HistoryResult, context: ReadContext): HistoryResult['entries'] {
  const progress = 'backups' in context ? context.progress : undefined;
  let isEmpty = true;
  for await (const entry of entries) {
    progress?.clear?.();
    isEmpty = false;
    yield entry;
  }
  progress?.clear?.();
  await explainMissing({ isEmpty });
}
