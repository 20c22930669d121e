import { momentSource, namesObjects, type KeySource, type KeysRequest } from '@etcd-ops/actions/selection';
import {
  compareMoments,
  compareStates,
  compareToLatest,
  EtcdOpsError,
  momentsOf,
  openMoment,
  planRestoreFrom,
  type Comparison,
  type KeyChange,
  type Moment,
  type RestorePlan,
} from '@etcd-ops/core';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { momentCacheOf } from './cache-env.ts';
import { namesFile } from './database-file.ts';
import type { SelectionOptions } from './key-selection.ts';
import { parseMomentWord, TimeError, type MomentWord } from '@etcd-ops/texts/parse';
import { readMomentWord } from '../store/read-moment-word.ts';
import { openRepository, type ReadableRepository } from './open-repository.ts';
import { openSource, type SourceOptions } from './open-source.ts';
import { printChanges, valuesIn } from './print-changes.ts';
import type { RemoteChange } from './remote-lists.ts';
import { connectReader, given, keysFields, remoteWord, explainMissingRemotely } from './remote-reads.ts';
import { noteOtherTimelines } from './timeline-notes.ts';
import { historyOfFlags, newestOfFlags } from './flag-sources.ts';
import { settleWords } from './selection-words.ts';
import { requestOf, wantedKeys, type WantedKeys } from './wanted-keys.ts';

export interface DiffOptions
  extends
    SourceOptions,
    SelectionOptions,
    KubernetesOptions,
    EncryptionAtRestOptions,
    RemoteReadOptions,
    Partial<EtcdOptions> {
  values: boolean;
  output: 'table' | 'json';
}

/** Prints which keys were created, changed and deleted between two moments. */
export async function runDiff(typed: DiffOptions, from: string, more: readonly string[]): Promise<void> {
  const [to, words] = splitArguments(typed, more);
  const [before, after] = [await readMomentWord(from, typed), await readMomentWord(to, typed)];
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  const settled = await settleWords(
    typed,
    words,
    typed.nats === undefined ? newestOfFlags(typed, { opened, signal }) : undefined,
  );
  const [{ options }, request] = [settled, requestOf(settled, { nothing: true })];
  if (options.nats !== undefined) return await diffRemotely(before, after, options, { selection: request, signal });
  const history = historyOfFlags(options, { opened, signal });
  const select = (sides: KeySource[]): Promise<WantedKeys> =>
    wantedKeys(request, options, { sources: { moments: sides, history } });
  const context = { options, select, signal, opened };
  const { compared, wanted } = namesFile(options)
    ? await compareInFile(before, after, context)
    : await compareInRepository(before, after, context);
  const values = options.values ? { valuesOf: (one: KeyChange) => valuesIn(momentsOf(compared, one)!, one) } : {};
  await printChanges({ ...compared, ...values, explainMissing: wanted.explainMissing }, options);
}

/** The second argument is the later moment, unless it is none and can be a key or a kind: `diff 10m /app/ --prefix`, `diff 10m cm -A`. */
function splitArguments(options: DiffOptions, more: readonly string[]): [to: string, words: readonly string[]] {
  const [second, ...rest] = more;
  if (second === undefined) return ['latest', []];
  const isKind =
    (options.allNamespaces || namesObjects(options)) && /^[a-z][\w.,/-]*$/i.test(second) && !isMoment(second);
  return second.startsWith('/') || isKind ? ['latest', more] : [second, rest];
}

function isMoment(word: string): boolean {
  try {
    parseMomentWord(word, { nowMs: Date.now() });
    return true;
  } catch (error) {
    if (error instanceof TimeError) return false;
    throw error;
  }
}

async function diffRemotely(
  before: MomentWord,
  after: MomentWord,
  options: DiffOptions,
  { selection, signal }: { selection: KeysRequest; signal: AbortSignal },
): Promise<void> {
  const { timeline, values } = options;
  await using reader = await connectReader(options);
  const request = {
    ...reader.cluster,
    from: remoteWord(before),
    to: remoteWord(after),
    ...keysFields(selection),
    ...given({ timeline, allowOlder: options.allowOlder ? true : undefined, values: values ? true : undefined }),
  };
  const { readRemoteChanges } = await import('./remote-lists.ts');
  const compared = await readRemoteChanges(reader, request, signal);
  const explainMissing = async ({ isEmpty }: { isEmpty: boolean }): Promise<void> => {
    if (isEmpty) await explainMissingRemotely(selection, options, signal);
  };
  await printChanges<RemoteChange>(
    { ...compared, explainMissing, ...(values ? { valuesOf: (one) => one.values } : {}) },
    options,
  );
}

interface Compared {
  compared: Comparison;
  wanted: WantedKeys;
}

interface Context {
  options: DiffOptions;
  /** Looks the words of the selection up in the two sides, the later one first. */
  select: (sides: KeySource[]) => Promise<WantedKeys>;
  signal: AbortSignal;
  /** Closed after all output is printed. */
  opened: AsyncDisposableStack;
}

async function compareInFile(before: MomentWord, after: MomentWord, context: Context): Promise<Compared> {
  const { options, select, signal, opened } = context;
  const file = opened.use(await openSource(options, signal));
  const momentAt = async (word: MomentWord): Promise<Moment> => {
    if (word.kind === 'live') return await openLive(context);
    if (word.kind === 'latest') return file;
    if (word.kind === 'revision' && word.timeline === undefined) return file.at(word.revision);
    throw new EtcdOpsError('USAGE', {
      message: { en: 'A file has neither times nor timelines', zh: '文件中没有时间与时间线' },
      remedy: { en: 'Name revisions of it, latest or live.', zh: '请指定其中的 revision、latest 或 live。' },
    });
  };
  const [earlier, later] = [await momentAt(before), await momentAt(after)];
  const wanted = await select([later, earlier].map((moment) => momentSource(() => Promise.resolve(moment))));
  const isOneHistory = before.kind !== 'live' && after.kind !== 'live';
  return { compared: compareMoments(earlier, later, { selection: wanted, isOneHistory }), wanted };
}

async function compareInRepository(before: MomentWord, after: MomentWord, context: Context): Promise<Compared> {
  const { options, select, signal, opened } = context;
  const repository = opened.use(await openRepository(options, signal));
  const { store, inventory, identities } = repository;
  const planOf = async (word: MomentWord): Promise<RestorePlan | undefined> => {
    if (word.kind === 'live') return undefined;
    const target = options.timeline === undefined ? word : { timeline: options.timeline, ...word };
    const plan = await planRestoreFrom(store, inventory, target, {
      identities,
      signal,
      allowOlder: options.allowOlder,
    });
    noteOtherTimelines(plan);
    return plan;
  };
  const [earlier, later] = [await planOf(before), await planOf(after)];
  const opening = new Map<RestorePlan | undefined, Promise<Moment>>();
  const open = (plan: RestorePlan | undefined): Promise<Moment> => {
    if (!opening.has(plan)) {
      opening.set(plan, plan === undefined ? openLive(context) : openPlanned(repository, plan, context));
    }
    return opening.get(plan)!;
  };
  const wanted = await select([later, earlier].map((plan) => momentSource(() => open(plan))));
  const line = new ProgressLine(process.stderr, options.progress);
  try {
    const states = {
      store,
      inventory,
      identities,
      signal,
      selection: wanted,
      values: options.values,
      before: earlier,
      after: later,
      open,
      onBytes: (done: number, total: number) => line.update('deltas', done, total),
    };
    const compared =
      after.kind === 'latest' && before.kind !== 'live' && options.timeline === undefined
        ? await compareToLatest({ ...states, from: before, before: earlier!, after: later! })
        : await compareStates(states);
    return { compared, wanted };
  } finally {
    line.clear();
  }
}

async function openPlanned(
  { store, inventory, identities, isTranslated }: ReadableRepository,
  { revision, timeline }: RestorePlan,
  { options, signal, opened }: Context,
): Promise<Moment> {
  const line = new ProgressLine(process.stderr, options.progress);
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  try {
    const restoreTo = { kind: 'revision' as const, revision, timeline };
    const settings = momentCacheOf(options);
    const cache = isTranslated ? { ...settings, bytesMax: 0 } : settings;
    return opened.use(await openMoment({ store, inventory, restoreTo, identities, cache, signal, onProgress }));
  } finally {
    line.clear();
  }
}

async function openLive({ options, signal, opened }: Context): Promise<Moment> {
  const { openLiveMoment } = await import('./live-moment.ts');
  return opened.use(await openLiveMoment(options, signal));
}
