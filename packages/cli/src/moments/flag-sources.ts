import { historySource, momentSource, repositorySource, type KeySource } from '@etcd-ops/actions/selection';
import { historyOfFile } from '@etcd-ops/core';
import { ProgressLine } from '../output/progress-line.ts';
import { namesFile, openDatabaseFile, type DatabaseFileOptions } from './database-file.ts';
import { openRepository, type RepositorySourceOptions } from './open-repository.ts';
import { openSource, type SourceOptions } from './open-source.ts';

export interface SourcesContext {
  /** Closes what a source has opened. */
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

type Place = RepositorySourceOptions & DatabaseFileOptions;

/** All that the repository or file of the flags has ever held. */
export function historyOfFlags(options: Place, { opened, signal }: SourcesContext): KeySource {
  if (namesFile(options)) {
    return historySource(async function* (keys) {
      await using file = await openDatabaseFile(options, { signal, onProgress: () => undefined });
      yield* historyOfFile(file.path, { ...keys, signal });
    });
  }
  const line = new ProgressLine(process.stderr, options.progress);
  const onBytes = (done: number, total: number): void => line.update('history', done, total);
  const source = repositorySource(async () => opened.use(await openRepository(options, signal)), { signal, onBytes });
  return async function* (selection) {
    try {
      yield* source(selection);
    } finally {
      line.clear();
    }
  };
}

/** The newest moment of the repository or file of the flags, whichever moment they name. */
export function newestOfFlags(options: SourceOptions, { opened, signal }: SourcesContext): KeySource {
  const newest = { ...withoutMoment(options), allowOlder: true };
  return momentSource(async () => opened.use(await openSource(newest, signal)));
}

export function withoutMoment(options: SourceOptions): SourceOptions {
  const others = Object.entries(options).filter(([name]) => !/^(?:revision|time|snapshot|beforeDelete\w*)$/.test(name));
  return Object.fromEntries(others) as unknown as SourceOptions;
}
