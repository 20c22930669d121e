import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import type { CommandContext } from '@etcd-ops/scheduler';
import { reachFlags, withReachInText } from '../output/reach-flags.ts';

/** Returns how the commands in the messages of `snapshot` find its cluster. They are pasted in another folder, or on another host. */
export function daemonReach({ name, store, encryption }: ClusterSpec, hasKey: boolean): CommandContext {
  // The words of a problem name the cluster themselves.
  const flags = (command: readonly string[]): string[] =>
    reachFlags([...command, '--cluster-name']).map((word, index, words) =>
      words[index - 1] === '--bucket' && store.provider === 'Local' ? resolve(store.bucket) : word,
    );
  return {
    flags,
    inText: (text) => withReachInText(text, (command) => ['--cluster-name', name, ...flags(command)]),
    lacksKey: encryption !== undefined && !hasKey,
  };
}
