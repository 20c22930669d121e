import { liveWriteFlags } from '../options/live-write-options.ts';
import { flagsOf, fleetFlagsOf } from '../ui/source-flags.ts';
import type { RollbackCommandOptions } from './rollback-options.ts';

const { encryptionConfig, writeUsername, writePasswordFile, insecureSkipTlsVerify } = liveWriteFlags;

/** Returns the flags with which another rollback reaches the same backups and cluster. None of them contains a secret. */
export function reachFlagsOf({ destination: _inRequest, ...options }: RollbackCommandOptions): string[] {
  if (options.nats !== undefined) return ['--cluster-name', options.clusterName, ...fleetFlagsOf(options)];
  // With --user, the password file is a temporary one.
  const writer = options.etcdUsername === options.writeUsername ? {} : { writeUsername, writePasswordFile };
  return [...flagsOf(options), ...flagsOf(options, { insecureSkipTlsVerify, encryptionConfig, ...writer })];
}
