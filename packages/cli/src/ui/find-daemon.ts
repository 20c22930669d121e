import { readConnectionFile, type ClusterSpec } from '@etcd-ops/bus';
import { daemonDirectory, localDaemon, readDaemonRecord } from '@etcd-ops/daemon';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';
import { optionsOfStore } from '../store/options-of-store.ts';
import type { CapturedBy } from '../store/request-flush.ts';
import { storeSpec } from '../store/store-spec.ts';
import { bypassesDaemon } from './bypasses-daemon.ts';
import { isSameStore } from '../store/locations.ts';

export interface DaemonOptions extends RepositoryOptions {
  accessFile?: string;
  stateDir?: string;
  capturedBy?: CapturedBy | undefined;
}

export interface FollowedDaemon {
  stateDir: string;
  /** The specs with which the daemon was started. */
  specs: ClusterSpec[];
}

/**
 * Finds the daemon on this host that the console follows: an active one, a standby, or the stopped daemon of --state-dir. Returns undefined
 * if the console shows only the backups.
 * @throws EtcdOpsError BUS_UNREACHABLE if --state-dir names a directory whose daemon cannot be followed.
 */
export async function findDaemon(options: DaemonOptions): Promise<FollowedDaemon | undefined> {
  if (bypassesDaemon({ ...options })) return undefined;
  const usual = await daemonDirectory(options);
  if ((await readConnectionFile(usual)) !== undefined) return { stateDir: usual, specs: specsOfStateDir(usual) };
  const stateDir = options.stateDir ?? options.capturedBy?.stateDir ?? usual;
  const [record, specs] = [readDaemonRecord(stateDir), specsOfStateDir(stateDir)];
  const isStandby = record?.isLiveStandby === true;
  if (options.stateDir === undefined && !isStandby) return undefined;
  // A console with sign-in loads the ended sessions from the daemon's NATS when it starts, so it cannot wait for that server.
  if (specs.length > 0 && record?.nats === undefined && options.accessFile === undefined) return { stateDir, specs };
  // This call throws an error that explains why the daemon cannot be reached.
  if (!isStandby) await localDaemon(stateDir);
  return undefined;
}

/** Replaces the daemon's credentials for a store with those that the user gave for the same store. */
export function withGivenCredentials(spec: ClusterSpec, options: RepositoryOptions): ClusterSpec {
  const isGiven = (options.storeCredentialsDir ?? options.storeCredentialsFile ?? options.storeProfile) !== undefined;
  const isSame = spec.name === options.clusterName && isSameStore(optionsOfStore(spec.store), { ...options });
  return isGiven && isSame ? { ...spec, store: storeSpec(options) } : spec;
}
