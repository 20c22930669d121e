import type { Uses } from '../options/command-uses.ts';
import { etcdIdleWithout, idleIf, isOn, STORE_BESIDE_FILE } from '../options/common-uses.ts';

export const CACHE_KEYS = ['cacheDir', 'cacheSize', 'cacheAge'];

/** The options that choose between a repository, a file and the restorer service of a fleet. */
export interface SourceOptions {
  fromFile?: unknown;
  dataDir?: unknown;
  nats?: unknown;
}

/**
 * Returns the requirements of a command that reads past states from a repository, a file or the restorer service of a fleet. `uses` lists
 * the command's other requirements.
 */
export function readsMoments(options: SourceOptions, uses: Uses = {}): Uses {
  const isFile = isOn(options, 'fromFile', 'dataDir');
  const isRemote = isOn(options, 'nats');
  const idle = [
    ...(uses.idle ?? []),
    ...idleIf(isFile, STORE_BESIDE_FILE),
    ...idleIf(isRemote, {
      sections: ['store', 'etcd', 'write', 'encryption'],
      options: ['bucket', 'storageProvider', ...CACHE_KEYS],
      because: {
        en: 'with --nats, a remote service (the restorer) reads the backups with its own settings',
        zh: '使用 --nats 时，restorer 使用自己的设置',
      },
    }),
  ];
  if (isRemote) return { fleet: 'runs-command', writes: uses.writes, idle };
  if (isFile) return { ...uses, etcd: uses.etcd && 'alone', idle };
  return { ...uses, repository: 'finds', flushes: true, idle };
}

/** Like `readsMoments`, for a command that also reads the running cluster if `isLive` is set. The user requests that with `flag`. */
export function readsMomentsOrLive(options: SourceOptions, isLive: boolean, flag: string): Uses {
  if (isLive) return readsMoments(options, { etcd: 'alone' });
  return readsMoments(options, { idle: idleIf(!isOn(options, 'nats'), etcdIdleWithout(flag)) });
}
