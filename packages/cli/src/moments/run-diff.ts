import {
  compareMoments,
  compareStates,
  EtcdOpsError,
  openMoment,
  planRestoreFrom,
  type Comparison,
  type KeySelection,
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
import type { MomentWord } from '@etcd-ops/values';
import { readMomentWord } from '../store/read-moment-word.ts';
import { openRepository, type ReadableRepository } from './open-repository.ts';
import { openSource, type SourceOptions } from './open-source.ts';
import { printChanges, valuesIn } from './print-changes.ts';
import type { RemoteChange } from './remote-lists.ts';
import { connectReader, given, keysFields, remoteWord } from './remote-reads.ts';
import { noteOtherTimelines, noteRestoreBetween } from './timeline-notes.ts';
import { wantedOrAll } from './wanted-keys.ts';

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
export async function runDiff(options: DiffOptions, from: string, to = 'latest'): Promise<void> {
  const selection = await wantedOrAll(options);
  const [before, after] = [await readMomentWord(from, options), await readMomentWord(to, options)];
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  if (options.nats !== undefined) return await diffRemotely(before, after, options, signal);
  await using opened = new AsyncDisposableStack();
  const context = { options, selection, signal, opened };
  const compared = namesFile(options)
    ? await compareInFile(before, after, context)
    : await compareInRepository(before, after, context);
  const { moments } = compared;
  const isWithValues = options.values && moments !== undefined;
  await printChanges({ ...compared, ...(isWithValues ? { valuesOf: (one) => valuesIn(moments, one) } : {}) }, options);
  if (after.kind === 'latest') noteRestoreBetween(compared);
}

async function diffRemotely(
  before: MomentWord,
  after: MomentWord,
  options: DiffOptions,
  signal: AbortSignal,
): Promise<void> {
  const { timeline, values } = options;
  await using reader = await connectReader(options);
  const request = {
    ...reader.cluster,
    from: remoteWord(before),
    to: remoteWord(after),
    ...keysFields(options),
    ...given({ timeline, allowOlder: options.allowOlder ? true : undefined, values: values ? true : undefined }),
  };
  const { readRemoteChanges } = await import('./remote-lists.ts');
  const compared = await readRemoteChanges(reader, request, signal);
  await printChanges<RemoteChange>({ ...compared, ...(values ? { valuesOf: (one) => one.values } : {}) }, options);
  if (after.kind === 'latest') noteRestoreBetween(compared);
}

interface Context {
  options: DiffOptions;
  selection: KeySelection;
  signal: AbortSignal;
  /** Closed after all output is printed. */
  opened: AsyncDisposableStack;
}

async function compareInFile(before: MomentWord, after: MomentWord, context: Context): Promise<Comparison> {
  const { options, selection, signal, opened } = context;
  const file = opened.use(await openSource(options, signal));
  const momentAt = async (word: MomentWord): Promise<Moment> => {
    if (word.kind === 'live') return await openLive(context);
    if (word.kind === 'latest') return file;
    if (word.kind === 'revision' && word.timeline === undefined) return file.at(word.revision);
    throw new EtcdOpsError('USAGE', {
      message: 'A file has neither times nor timelines',
      remedy: 'Name revisions of it, latest or live.',
    });
  };
  return compareMoments(await momentAt(before), await momentAt(after), {
    selection,
    isOneHistory: before.kind !== 'live' && after.kind !== 'live',
  });
}

async function compareInRepository(before: MomentWord, after: MomentWord, context: Context): Promise<Comparison> {
  const { options, selection, signal, opened } = context;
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
  const line = new ProgressLine(process.stderr, options.progress);
  try {
    return await compareStates({
      store,
      inventory,
      identities,
      signal,
      selection,
      values: options.values,
      before: await planOf(before),
      after: await planOf(after),
      open: async (plan) =>
        plan === undefined ? await openLive(context) : await openPlanned(repository, plan, context),
      onBytes: (done, total) => line.update('deltas', done, total),
    });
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
