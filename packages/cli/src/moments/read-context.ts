import {
  historyOfBackups,
  type LocalReadContext,
  type ReadBackups,
  type ReadContext,
  type ReadPoint,
} from '@etcd-ops/actions/reads';
import { momentSource, type KeySource } from '@etcd-ops/actions/selection';
import { openMoment, targetOfPlan, type Moment, type StoredMoment } from '@etcd-ops/core';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { momentCacheOf } from './cache-env.ts';
import { namesFile, openDatabaseFile, type DatabaseFileOptions } from './database-file.ts';
import { openRepository, type RepositorySourceOptions } from './open-repository.ts';
import { layoutForRead, momentOptionsAt, openSource, type SourceOptions } from './open-source.ts';
import { connectRestorers } from './remote-reads.ts';

export type ReadOptions = RepositorySourceOptions & DatabaseFileOptions & RemoteReadOptions & Partial<EtcdOptions>;

interface Scope extends Pick<ReadContext, 'encryption' | 'signal'> {
  /** Collects the resources to close when the read ends. */
  opened: AsyncDisposableStack;
}

/**
 * Returns the context in which commands such as `get` and `diff` read backups. With --nats, the fleet's restorer services read them.
 * Otherwise this process reads them, and opens the repository, the running cluster and each point in time on first use.
 */
export async function openReadContext(options: ReadOptions, scope: Scope): Promise<ReadContext> {
  if (options.nats === undefined) return localContext(options, scope);
  const { opened, ...shared } = scope;
  return { ...shared, restorers: await connectRestorers(options, opened), onHint: say };
}

/** Returns a lookup of all keys that have ever existed in the repository or file. Returns undefined with --nats. */
export function historyOfFlags(options: ReadOptions, scope: Scope): KeySource | undefined {
  return options.nats === undefined ? historyOfBackups(localContext(options, scope)) : undefined;
}

/**
 * Returns a lookup of the keys at a point in time. It is used to decide whether an argument such as `pods` is an etcd key or a Kubernetes
 * kind. Returns undefined with --nats.
 */
export function keysAt(point: ReadPoint, context: ReadContext): KeySource | undefined {
  return 'restorers' in context ? undefined : momentSource(() => context.backups.open(point));
}

function localContext(options: ReadOptions, { opened, ...shared }: Scope): LocalReadContext {
  const { signal } = shared;
  const progress = new ProgressLine(process.stderr, options.progress);
  const cluster: LocalReadContext['cluster'] = {
    moment: once(async () => opened.use(await (await import('./live-moment.ts')).openLiveMoment(options, signal))),
    history: async (selection, after) =>
      await (await import('./live-history.ts')).readLiveHistory(options, { selection, after, signal }),
  };
  const backups = backupsOfFlags(options, { opened, signal }, progress);
  return { ...shared, backups, cluster, progress, scratchDir: options.tempDir, onHint: say, onWarnings: sayWarnings };
}

/** Returns lazy access to the backups. `open` resolves a point in time, and `openPlanned` opens a revision that is already resolved. */
function backupsOfFlags(options: ReadOptions, { opened, signal }: Scope, line: ProgressLine): ReadBackups {
  // `history` does not have the cache flags of `SourceOptions`. The cast is safe, because that command never opens a point in time.
  const sourceOptions = options as ReadOptions & SourceOptions;
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  const layout = once(() => layoutForRead(sourceOptions, signal));
  const moments = new Map<string, Promise<StoredMoment>>();
  const open: ReadBackups['open'] = (point) => {
    const momentOptions = momentOptionsAt(point, sourceOptions);
    // Each point in time is opened only once. JSON.stringify would write every set as `{}`, so sets are converted to arrays.
    const cacheKey = JSON.stringify(momentOptions, (_name, value: unknown) =>
      value instanceof Set ? [...value] : value,
    );
    if (!moments.has(cacheKey)) {
      moments.set(
        cacheKey,
        openSource(momentOptions, signal, layout).then((moment) => opened.use(moment)),
      );
    }
    return moments.get(cacheKey)!;
  };
  if (namesFile(options)) {
    const file = async (): Promise<string> =>
      opened.use(await openDatabaseFile(options, { signal, onProgress }).finally(() => line.clear())).path;
    return { open, file: once(file) };
  }
  const repository = once(async () => opened.use(await openRepository(options, signal, await layout())));
  return {
    open,
    repository,
    openPlanned: async (plan): Promise<Moment> => {
      const { store, inventory, identities, isTranslated } = await repository();
      const restoreTo = targetOfPlan(plan);
      // A temporary conversion of another tool's backups is not cached.
      const cache = { ...momentCacheOf(sourceOptions), ...(isTranslated && { bytesMax: 0 }) };
      const opening = openMoment({ store, inventory, restoreTo, identities, cache, signal, onProgress });
      return opened.use(await opening.finally(() => line.clear()));
    },
  };
}

/** Returns a function that calls `make` on first use, and then reuses its promise. */
function once<Value>(make: () => Promise<Value>): () => Promise<Value> {
  let made: Promise<Value> | undefined;
  return () => (made ??= make());
}
