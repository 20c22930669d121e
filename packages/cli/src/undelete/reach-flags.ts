import { flagName } from '../options/define-command.ts';
import { liveWriteFlags } from '../options/live-write-options.ts';
import { flagsOf, fleetFlagsOf } from '../ui/source-flags.ts';
import type { UndeleteCommandOptions, UndoCommandOptions } from './undelete-options.ts';

const { encryptionConfig, writeUsername, writePasswordFile, insecureSkipTlsVerify } = liveWriteFlags;

/** Returns the flags with which another rollback reaches the same backups and cluster. None of them contains a secret. */
export function reachFlagsOf({
  destination: _inRequest,
  kubeconfig,
  context,
  ...options
}: UndoCommandOptions): string[] {
  if (options.nats !== undefined) return ['--cluster-name', options.clusterName, ...fleetFlagsOf(options)];
  // With --user, the password file is a temporary one.
  const writer = options.etcdUsername === options.writeUsername ? {} : { writeUsername, writePasswordFile };
  const own = flagsOf(options, { insecureSkipTlsVerify, encryptionConfig, ...writer });
  return [...flagsOf(options), ...own, ...wordsOf({ kubeconfig, context })];
}

/** Like `reachFlagsOf`, for an undelete. It adds --destination and --kube-target. */
export function undeleteFlagsOf(options: UndoCommandOptions & Pick<UndeleteCommandOptions, 'kubeTarget'>): string[] {
  const { destination, kubeTarget } = options;
  return [...reachFlagsOf(options), ...wordsOf({ destination, kubeTarget })];
}

function wordsOf(values: Record<string, string | undefined>): string[] {
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${flagName(name)}`, value]));
}
