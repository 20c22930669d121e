import { resolve } from 'node:path';
import type { SavedFlags } from '@etcd-ops/texts';
import { currentCall } from '../options/call.ts';
import { connectionFlags } from '../options/connection-flags.ts';

/** Returns the flags that the console's commands can omit, because `init` saved them in the configuration file that is in use. */
export function findSavedFlags(call = currentCall()): SavedFlags | undefined {
  if (call?.saved?.role === undefined) return undefined;
  const { saved } = call;
  const { clusterName, ...options } = saved.daemonOptions();
  if (clusterName === undefined) return undefined;
  const flags = [
    ...connectionFlags('backups', options),
    ...connectionFlags('reader', options),
    ...(saved.daemonStateDir === undefined ? [] : ['--state-dir', resolve(saved.daemonStateDir)]),
  ];
  return { cluster: clusterName, flags, ...(saved.isDefault !== true && { config: resolve(saved.path) }) };
}
