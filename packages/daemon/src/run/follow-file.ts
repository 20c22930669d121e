import { unwatchFile, watchFile } from 'node:fs';
import { describeError } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { UsageError } from '@etcd-ops/texts';
import type { PresetName } from '@etcd-ops/texts/parse';
import { readFleetFile, type Fleet } from '../fleet/fleet-file.ts';
import type { Daemon } from './start-daemon.ts';

const POLL_MS = 1_000;

interface Followed {
  daemon: Daemon;
  logger: Logger;
  preset: PresetName | undefined;
  /** Returns the names of the settings that have changed since the daemon started. */
  needRestart: (found: Fleet['settings']) => string[];
}

/** Registers the clusters of the fleet file again whenever the file changes. An invalid file is reported, and changes nothing. */
export function followFile(path: string, followed: Followed): Disposable {
  let applying: Promise<void> = Promise.resolve();
  const scheduleReload = (cause: string): void => {
    applying = applying.then(() => reload(path, cause, followed));
  };
  const onSignal = (): void => scheduleReload('SIGHUP');
  // Poll the file instead of watching it. Editors, ConfigMaps and rsync replace a file in different ways, and a watch on the replaced file
  // would miss the change.
  watchFile(path, { interval: POLL_MS, persistent: false }, (now, before) => {
    if (now.mtimeMs !== before.mtimeMs || now.ino !== before.ino || now.size !== before.size) {
      scheduleReload('the file changed');
    }
  });
  process.on('SIGHUP', onSignal);
  return {
    [Symbol.dispose]: () => {
      process.off('SIGHUP', onSignal);
      unwatchFile(path);
    },
  };
}

async function reload(path: string, cause: string, { daemon, logger, preset, needRestart }: Followed): Promise<void> {
  try {
    const { clusters, settings, unsized } = await readFleetFile(path, { preset });
    const changed = needRestart(settings);
    if (changed.length > 0) logger.warn('restart-needed', { cause, settings: changed });
    const changes = await daemon.apply(clusters, unsized);
    logger.info('file-applied', { cause, ...changes });
  } catch (error) {
    const problems =
      error instanceof UsageError ? error.problems.map(({ message }) => message.en) : [describeError(error)];
    logger.error('file-wrong', { cause, path, problems });
  }
}
