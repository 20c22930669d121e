import { firstFailure, isEtcdOpsError, type EtcdOpsError } from '@etcd-ops/core';
import { EtcdCluster, type EtcdAccess } from '@etcd-ops/etcd-client';
import { LiveCluster, type OwnBackups } from '@etcd-ops/actions/live';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import { writerAccess } from '../daemon/writer-access.ts';
import { backupsOfFlags } from '../moments/flag-backups.ts';
import type { SourceOptions } from '../moments/open-source.ts';
import { connectionFlags } from '../options/connection-flags.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { WriterOptions } from '../options/writer-options.ts';

export interface LiveOptions extends Partial<EtcdOptions>, WriterOptions {
  allowWrites: boolean;
}

export interface OpenedLive {
  cluster: LiveCluster;
  endpoints: readonly string[];
  /** Why the cluster is unreachable. The console starts anyway, because users need the backups most when the cluster is down. */
  failure: EtcdOpsError | undefined;
}

/**
 * Connects to the running cluster at --endpoints. Returns undefined without that flag.
 * @param context `flags` are added to the commands that the console shows. `storeFlags` has the flags with which a repair command finds the
 * backups.
 */
export async function openLive(
  options: LiveOptions,
  {
    signal,
    opened,
    flags,
    storeFlags,
  }: { signal: AbortSignal; opened: AsyncDisposableStack; flags?: readonly string[]; storeFlags: readonly string[] },
): Promise<OpenedLive | undefined> {
  if (options.endpoints === undefined) return undefined;
  const readAccess = opened.use(await accessFromFlags(options)).value;
  const writeAccess = mayWrite(options) ? opened.use(await writerAccess(options)).value : undefined;
  const failure = await probeAccess(readAccess, signal);
  const repairFlags = [...storeFlags, ...connectionFlags('reader', options)];
  return {
    cluster: await LiveCluster.open(
      { read: readAccess, write: writeAccess, repairFlags },
      flags,
      ownBackups(options, signal),
    ),
    endpoints: readAccess.endpoints,
    failure,
  };
}

/** Returns access to the repository or file that the options name. Returns undefined with --nats, where the fleet has the backups. */
function ownBackups(options: LiveOptions, signal: AbortSignal): OwnBackups | undefined {
  if ('nats' in options) return undefined;
  // A file has no cluster name. For a repository, the console's cluster name replaces that of the flags.
  const isFile = 'fromFile' in options || 'dataDir' in options;
  const optionsFor = (clusterName: string) => ({
    ...options,
    ...(isFile ? {} : { clusterName }),
    progress: 'none',
  });
  return {
    open: (cluster, opened) => backupsOfFlags(optionsFor(cluster) as unknown as SourceOptions, opened, signal),
    flags: (cluster) => connectionFlags('backups', optionsFor(cluster)),
  };
}

export function mayWrite({ allowWrites, writeUsername }: LiveOptions): boolean {
  return allowWrites || writeUsername !== undefined;
}

/** Connects once at the start, so that a wrong address, certificate or password is reported in the terminal. */
async function probeAccess(access: EtcdAccess, signal: AbortSignal): Promise<EtcdOpsError | undefined> {
  try {
    await using _cluster = await EtcdCluster.connect(access, { signal });
    return undefined;
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error) && error.code !== 'CANCELLED') return error;
    throw error;
  }
}
