/**
 * Decides whether a call uses the default configuration file, which `init` writes.
 *
 * `choose-cluster/known-cluster.ts` checks whether the call is for the cluster that the file describes. That module also checks whether the
 * call is for a cluster that a running daemon or fleet backs up. The two kinds of match have different effects. A matching daemon or fleet
 * supplies only the locations of etcd and the backups, and does so after the options are validated. A matching file can supply any setting,
 * such as encryption recipients, retention or notification receivers. The file takes precedence over etcdctl's environment variables and
 * over the settings of all daemons. The file also applies to commands that create a repository.
 */
import { join } from 'node:path';
import { followDiskRecord } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import { etcdctlEndpoints, namesOtherBackups, ownsEndpoints } from '../choose-cluster/known-cluster.ts';
import type { Host } from '../choose-cluster/list-known.ts';
import { usesOfCall, type Call, type CallOptions } from '../options/call.ts';
import type { Uses } from '../options/command-uses.ts';
import { flagName } from '../options/define-command.ts';
import { readsConfigFile } from '../options/flag-index.ts';
import type { FileValue } from '../options/resolve-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { readVariables } from '../settings/read-variables.ts';
import { defaultConfigPaths, isReadable, isServiceConfig } from '../settings/service-folders.ts';
import { offerNetworkVariables } from '../store/store-env.ts';
import { isSameStore } from '../store/locations.ts';

const CREDENTIAL_KEYS = /^(?:etcd|maintenance|write)(?:Username|Password)/;
const CERTIFICATE_KEYS = /^(?:cacert|cert|key|etcdCacert|etcdCert|etcdKey)$/;

/**
 * Returns the configuration file that `init` wrote, unless the user specified another cluster or another file. The file is also used if the
 * user explicitly specified the cluster that the file describes. This matters because the commands that our messages suggest specify the
 * cluster, but still need the key and the credentials from the file. Prints whether the file is used.
 * @throws UsageError for a mistake in the file.
 */
export async function chooseDefaultFile(
  call: Call,
  host: Host & { isTerminal?: boolean },
): Promise<Partial<Pick<Call, 'saved' | 'failureNote'>>> {
  const { command, options, settings } = call;
  const uses = usesOfCall(call);
  const path = needsDefaultFile(call, uses) ? findDefaultFile(host) : undefined;
  if (path === undefined) return {};
  const { readSavedSettings } = await import('../settings/saved-settings.ts');
  const { saved, problems } = await readSavedSettings(path, command, call.commands);
  if (problems.length > 0) throw new UsageError(problems);

  const daemonOptions = saved.daemonOptions();
  const otherEndpoints = uses.etcd === undefined ? undefined : findOtherEndpoints(call, daemonOptions);
  const isOtherEtcd = otherEndpoints !== undefined;
  const isOtherBackups = namesOtherBackups(call, daemonOptions) && !copiesIntoSaved(call, daemonOptions);
  // This command accesses backups only if the user specifies a cluster name or a bucket. If the user specifies neither, there is no point
  // in printing a note that the default configuration file is not used.
  const lacksName = uses.repository === 'named' && !settings.has('clusterName') && !settings.has('bucket');
  if (lacksName && !isOtherBackups) return {};
  // `suggestedFlags` is undefined if the file applies. Otherwise the file is not used, and the list, which may be empty, goes into a note.
  const suggestedFlags = isOtherBackups
    ? await suggestSavedFlags(call, daemonOptions, uses.etcd !== undefined && uses.etcd !== 'if-named' && !isOtherEtcd)
    : suggestClusterName(call, daemonOptions, { uses, isOtherEtcd });
  if (suggestedFlags === undefined) {
    if (!isForPrograms(options)) host.tell({ en: `Settings from ${path}`, zh: `设置取自 ${path}` });
    const values = saved.values.filter((value) => !isWithheld(value, otherEndpoints) && !isOverruled(value, call));
    return { saved: { ...saved, values } };
  }

  const note = (await import('./dropped-settings.ts')).droppedNote(path, daemonOptions, suggestedFlags);
  // If the user asked for machine-readable output, the note about the configuration file is printed only when the command fails.
  if (isForPrograms(options) || (uses.logs === true && host.isTerminal !== true)) return { failureNote: note };
  host.tell(note);
  return {};
}

function needsDefaultFile({ command, settings }: Call, uses: Uses): boolean {
  if (!readsConfigFile(command) || settings.has('config') || settings.has('nats')) return false;
  return (uses.repository ?? uses.etcd) !== undefined || uses.needsSavedReceivers === true;
}

export function findDefaultFile(host: Host): string | undefined {
  return Object.values(defaultConfigPaths(host)).find(isReadable);
}

/** Returns the endpoints from the command's options or from etcdctl's environment variables, if they differ from the daemon's endpoints. */
function findOtherEndpoints({ options, environment }: Call, daemon: CallOptions): readonly string[] | undefined {
  const endpoints = options.endpoints ?? etcdctlEndpoints(environment);
  return endpoints === undefined || ownsEndpoints({ etcd: daemon }, endpoints) ? undefined : endpoints;
}

/** Returns flags that repeat the default file's settings, for a command that works on backups that the file does not describe. */
async function suggestSavedFlags(call: Call, daemon: CallOptions, needsEtcd: boolean): Promise<string[]> {
  const { missingFlags } = await import('./dropped-settings.ts');
  const usable = Object.entries(call.command.flags).filter(([key]) => !isOverruled({ key, name: flagName(key) }, call));
  return missingFlags(Object.fromEntries(usable), call, daemon, needsEtcd);
}

/**
 * Handles a command that was run without a cluster name. If the user may mean a cluster other than the one in the default configuration
 * file, returns the flags to suggest. Returns undefined if the default file applies.
 */
function suggestClusterName(
  { settings }: Call,
  daemon: CallOptions,
  { uses, isOtherEtcd }: { uses: Uses; isOtherEtcd: boolean },
): string[] | undefined {
  if (settings.has('clusterName')) return undefined;
  // Only a command that compares etcd with its backups notices when the endpoints belong to another cluster.
  const comparesWithBackups = uses.repository === 'finds' && uses.etcd === 'of-backups';
  // If the command connects to an etcd other than the one in the configuration file, do not suggest the file's cluster name. With that
  // name, the other etcd would be backed up into the wrong cluster's repository.
  if (isOtherEtcd && !comparesWithBackups) return [];
  // A command that needs an explicit name, or that selects a daemon by its state directory, may mean any cluster.
  const needsName = uses.repository === 'named' || (settings.has('stateDir') && !settings.has('bucket'));
  return needsName ? ['--cluster-name', String(daemon.clusterName)] : undefined;
}

/**
 * Returns whether a setting of the configuration file must be ignored because the command connects to a different etcd. The file's
 * endpoints and credentials are then ignored. Its certificates are also ignored if the different etcd uses plain HTTP.
 */
function isWithheld({ key }: FileValue, otherEndpoints: readonly string[] | undefined): boolean {
  if (otherEndpoints === undefined) return false;
  if (key === 'endpoints' || CREDENTIAL_KEYS.test(key)) return true;
  return CERTIFICATE_KEYS.test(key) && otherEndpoints.some((endpoint) => endpoint.startsWith('http:'));
}

/**
 * Applies the saved information about this host's disks. This information is the same for every cluster, so it is applied even if the
 * command does not use the default configuration file.
 */
export function followRecordOfHost({ saved }: Call, host: Host): void {
  followDiskRecord(saved?.path ?? findDefaultFile(host));
}

/**
 * Applies the proxy and CA settings of the installed service to a command that uses the service's configuration. The store may be
 * unreachable without them.
 */
export function followNetworkOfService({ saved, options }: Call, host: Host): void {
  // A local backup directory needs no proxy, so the installed service must have its proxy setting only for sending webhooks. Do not apply
  // that proxy here, because it may be unable to reach the Kubernetes API server.
  if (options['kubeconfig'] !== undefined && options.storageProvider === 'Local') return;
  const file = join(host.service.settings, 'snapshot.env');
  if (isServiceConfig(saved?.path, host) && isReadable(file)) offerNetworkVariables(readVariables(file));
}

/**
 * Returns whether the command copies backups into the bucket of the default configuration file, without a flag that specifies the bucket's
 * server. An example is `copy --bucket OLD --to-bucket NEW` after a move to a new bucket.
 */
function copiesIntoSaved({ options, settings }: Call, saved: CallOptions): boolean {
  const { toStorageProvider: storageProvider, toBucket: bucket, toStoreFolder: storeFolder } = options;
  // Any other store flag, such as --store-endpoint or --to-store-endpoint, may select another server.
  if (
    bucket === undefined ||
    storageProvider === undefined ||
    [...settings.keys()].some((key) => /^(?:store|toStore)/.test(key))
  ) {
    return false;
  }
  const isOwnCluster = !settings.has('clusterName') || options.clusterName === saved.clusterName;
  return isOwnCluster && isSameStore(saved, { storageProvider, bucket, storeFolder });
}

/** Returns whether a flag conflicts with a setting of the default file. The flag wins, because the user did not select that file. */
function isOverruled(
  { key, name = '' }: Pick<FileValue, 'key' | 'name'>,
  { command: { flags }, settings }: Call,
): boolean {
  // The saved folder belongs to the saved bucket, so it does not apply to a bucket that the user gives.
  if (key === 'storeFolder' && settings.has('bucket')) return true;
  return [...settings.values()].some(
    ({ named }) => named.flag.conflicts?.includes(name) || flags[key]?.conflicts?.includes(named.name),
  );
}
