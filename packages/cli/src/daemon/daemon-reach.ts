import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import type { CommandContext } from '@etcd-ops/alerting';
import { reachFlags } from '../output/reach-flags.ts';

/**
 * Completes the commands that the daemon's alerts suggest, so that they can be pasted. "Reach" flags are those that locate the backups and
 * etcd, such as --bucket and --endpoints. A local bucket gets an absolute path, because users paste these commands in another directory.
 * `hasKey` says whether the daemon has a private key that decrypts the backups.
 */
export function daemonReach({ store, encryption }: ClusterSpec, hasKey: boolean): CommandContext {
  // The commands that a problem report suggests already include --cluster-name, so that flag is not added again here.
  const flags = (command: readonly string[]): string[] =>
    reachFlags([...command, '--cluster-name']).map((word, index, words) =>
      words[index - 1] === '--bucket' && store.provider === 'Local' ? resolve(store.bucket) : word,
    );
  return { flags, lacksKey: encryption !== undefined && !hasKey };
}
