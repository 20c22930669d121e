import type { DestinationSpec } from '@etcd-ops/bus';
import { namesOtherBackups } from '../choose-cluster/known-cluster.ts';
import type { Call } from '../options/call.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { offsiteSpec, requireOffsiteBucket } from '../store/offsite-spec.ts';

/**
 * Returns the off-site store that holds a copy of the backups that this command works on. If the command has no --offsite flags, the store
 * is taken from the daemon's settings.
 * @throws UsageError; EtcdOpsError CONFIG_INVALID naming the flag.
 */
export function findOffsiteCopy(call: Call): DestinationSpec | undefined {
  const options = 'offsiteBucket' in call.command.flags ? call.options : call.saved?.daemonOptions();
  if (options === undefined || namesOtherBackups(call, options)) return undefined;
  requireOffsiteBucket(options);
  return offsiteSpec(options as RepositoryOptions);
}
