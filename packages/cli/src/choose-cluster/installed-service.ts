import { join, resolve } from 'node:path';
import { readFleetFile, findStateDir } from '@etcd-ops/daemon';
import { COMMANDS } from '../commands/command-list.ts';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import { etcdctlOptions } from '../daemon/etcdctl-variables.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { ENDPOINTS_DEFAULT } from '../options/etcd-spec.ts';
import { flagsOf } from '../options/flag-index.ts';
import { repositoryFlags, type RepositoryOptions } from '../options/repository-options.ts';
import type { Options } from '../store/locations.ts';
import { knownBySpec, type KnownCluster } from './known-cluster.ts';
import { containsRepository } from '../store/locations.ts';
import { isCloudVariable } from '../store/store-env.ts';
import { readVariables } from '../settings/read-variables.ts';
import { readServiceOptions } from '../settings/saved-settings.ts';

/** The directories that the systemd units in deploy/systemd use. */
export interface ServiceFolders {
  settings: string;
  state: string;
}

/**
 * Returns the cluster of etcd-ops-snapshot.service, whether or not the service is running. The package installs the service's settings file
 * on every host, even where the service is never used. A cluster with a local store is therefore returned only if it has backups.
 * @throws UsageError for an invalid setting; a system error if a file cannot be read.
 */
export async function clusterOfSnapshotService({ settings, state }: ServiceFolders): Promise<KnownCluster[]> {
  const file = join(settings, 'snapshot.env');
  // In a systemd unit, a variable from EnvironmentFile= overrides the same variable from Environment=. Source: systemd.exec(5).
  const environment = { ETCD_OPS_BUCKET: join(state, 'backups'), ...readVariables(file) };
  const saved = await readServiceOptions(environment, COMMANDS);
  const options = withAbsolutePaths({ ...etcdctlOptions(saved, environment), ...saved }, state);
  const name = String(options['clusterName']);
  const isLocal = options['storageProvider'] === 'Local';
  if (isLocal && !containsRepository(String(options['bucket']), name)) return [];
  const stateDir =
    (options['stateDir'] as string | undefined) ??
    findStateDir(options as RepositoryOptions, { serviceState: state, environment });
  // The flags for server-side encryption become the field `configuredSse`. The remaining flags locate the store.
  const {
    clusterName: _,
    storeSse: mode,
    storeSseKmsKeyId: kmsKeyId,
    ...location
  } = pickFlagOptions(options, repositoryFlags);
  const configuredSse = kmsKeyId === undefined ? { mode } : { mode, kmsKeyId };
  const store = mode === undefined ? location : { ...location, configuredSse };
  return [
    {
      name,
      source: { en: file, zh: file },
      store,
      etcd: { endpoints: ENDPOINTS_DEFAULT, ...pickFlagOptions(options, etcdFlags) },
      stateDir: options['nats'] === undefined ? stateDir : undefined,
      identityFile: options['identityFile'] as string[] | undefined,
      variables: storeVariables(environment),
    },
  ];
}

/** Returns the clusters of etcd-ops-up.service, whether or not it runs. */
export async function clustersOfUpService({ settings, state }: ServiceFolders): Promise<KnownCluster[]> {
  const file = join(settings, 'clusters.yaml');
  const environment = readVariables(join(settings, 'up.env'));
  const fleet = await readFleetFile(file);
  const hasPrivateNats =
    (fleet.settings.nats ?? environment['ETCD_OPS_NATS'] ?? environment['ETCD_OPS_NATS_URL']) === undefined;
  const about = {
    source: { en: file, zh: file },
    stateDir: hasPrivateNats ? (environment['ETCD_OPS_STATE_DIR'] ?? join(state, 'up')) : undefined,
    identityFile: environment['ETCD_OPS_IDENTITY_FILE']?.split(',') ?? fleet.settings.identityFiles,
    variables: storeVariables(environment),
  };
  return fleet.clusters.map((spec) => knownBySpec(spec, about));
}

function storeVariables(environment: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => isCloudVariable(name)));
}

/** Resolves the relative paths in a service's options against its working directory. */
function withAbsolutePaths(options: Options, directory: string): Options {
  // A flag takes a path if the shell completes file names for it. The bucket is a path only for a local store.
  const isPath = ({ key, flag }: ReturnType<typeof flagsOf>[number]): boolean =>
    key === 'bucket' ? options['storageProvider'] === 'Local' : flag.completes !== undefined || flag.value === 'files';
  const absolute = (path: unknown): unknown =>
    Array.isArray(path) ? path.map(absolute) : resolve(directory, String(path));
  const paths = flagsOf(DAEMON_COMMAND).filter((named) => options[named.key] !== undefined && isPath(named));
  return { ...options, ...Object.fromEntries(paths.map(({ key }) => [key, absolute(options[key])])) };
}

function pickFlagOptions(options: Options, flags: object): Options {
  return Object.fromEntries(Object.entries(options).filter(([key]) => key in flags));
}
