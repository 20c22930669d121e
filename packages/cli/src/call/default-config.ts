/**
 * Decides whether a call uses the default configuration file, which `init` writes.
 *
 * The file is matched to a call with the comparisons in `choose-cluster/known-cluster.ts`, but it differs from a known cluster. A known
 * cluster only supplies the location of a cluster, after the options are validated. The file can contain any setting, such as encryption
 * recipients, retention or notification receivers. It takes precedence over etcdctl's environment variables and over all daemons, and it
 * also applies to commands that create a repository.
 */
import { join, resolve } from 'node:path';
import { followDiskRecord } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import { etcdctlEndpoints, isSameStore, namesOtherBackups, ownsEndpoints } from '../choose-cluster/known-cluster.ts';
import type { Host } from '../choose-cluster/list-known.ts';
import { usesOfCall, type Call, type CallOptions } from '../options/call.ts';
import type { Uses } from '../options/command-uses.ts';
import { flagName } from '../options/define-command.ts';
import { readsConfigFile } from '../options/flag-index.ts';
import type { FileValue } from '../options/resolve-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { readVariables } from '../settings/read-variables.ts';
import { defaultConfigPaths, isReadable } from '../settings/service-folders.ts';
import { offerNetworkVariables } from '../store/store-env.ts';

const USERS = /^(?:etcd|maintenance|write)(?:Username|Password)/;
const CERTIFICATES = /^(?:cacert|cert|key|etcdCacert|etcdCert|etcdKey)$/;

/**
 * Returns the configuration file that `init` wrote, unless the call names another cluster or another file. A call that names the file's own
 * cluster also uses the file, because suggested commands rely on it for the key and the credentials. Prints whether the file is used.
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

  const daemon = saved.daemonOptions();
  const otherEndpoints = uses.etcd === undefined ? undefined : findOtherEndpoints(call, daemon);
  const isOtherEtcd = otherEndpoints !== undefined;
  const isOtherBackups = namesOtherBackups(call, daemon) && !copiesIntoSaved(call, daemon);
  // This kind of call uses no cluster's backups without a name, so a note about the unused file would not help.
  const lacksName = uses.repository === 'named' && !settings.has('clusterName') && !settings.has('bucket');
  if (lacksName && !isOtherBackups) return {};
  const correction = isOtherBackups
    ? await suggestSavedFlags(call, daemon, uses.etcd !== undefined && uses.etcd !== 'if-named' && !isOtherEtcd)
    : suggestClusterName(call, daemon, { uses, isOtherEtcd });
  if (correction === undefined) {
    if (!isForPrograms(options)) host.tell({ en: `Settings from ${path}`, zh: `设置取自 ${path}` });
    const values = saved.values.filter((value) => !isWithheld(value, otherEndpoints) && !isOverruled(value, call));
    return { saved: { ...saved, values } };
  }

  const note = (await import('./dropped-settings.ts')).droppedNote(path, daemon, correction);
  // If a program reads standard error, the note is printed only as part of an error.
  if (isForPrograms(options) || (uses.logs === true && host.isTerminal !== true)) return { failureNote: note };
  host.tell(note);
  return {};
}

function needsDefaultFile({ command, settings }: Call, uses: Uses): boolean {
  if (!readsConfigFile(command) || settings.has('config') || settings.has('nats')) return false;
  return (uses.repository ?? uses.etcd) !== undefined || uses.needsSavedReceivers === true;
}

function findDefaultFile(host: Host): string | undefined {
  return Object.values(defaultConfigPaths(host)).find(isReadable);
}

/** Returns the endpoints of the call, or those of etcdctl's environment variables, if they differ from the daemon's endpoints. */
function findOtherEndpoints({ options, environment }: Call, daemon: CallOptions): readonly string[] | undefined {
  const endpoints = options.endpoints ?? etcdctlEndpoints(environment);
  return endpoints === undefined || ownsEndpoints({ etcd: daemon }, endpoints) ? undefined : endpoints;
}

/** Returns the saved settings that a call for other backups may need, as flags. */
async function suggestSavedFlags(call: Call, daemon: CallOptions, needsEtcd: boolean): Promise<string[]> {
  const { missingFlags } = await import('./dropped-settings.ts');
  const usable = Object.entries(call.command.flags).filter(([key]) => !isOverruled({ key, name: flagName(key) }, call));
  return missingFlags(Object.fromEntries(usable), call, daemon, needsEtcd);
}

/** Returns the flags to suggest if a call without a cluster name may mean another cluster, and undefined if the file applies. */
function suggestClusterName(
  { settings }: Call,
  daemon: CallOptions,
  { uses, isOtherEtcd }: { uses: Uses; isOtherEtcd: boolean },
): string[] | undefined {
  if (settings.has('clusterName')) return undefined;
  // Only a command that compares etcd with its backups notices when the endpoints belong to another cluster.
  const isCompared = uses.repository === 'finds' && uses.etcd === 'of-backups';
  // The name is not suggested for a different etcd, because that etcd would then be backed up into this cluster's repository.
  if (isOtherEtcd && !isCompared) return [];
  const needsName = uses.repository === 'named' || (settings.has('stateDir') && !settings.has('bucket'));
  return needsName ? ['--cluster-name', String(daemon.clusterName)] : undefined;
}

/**
 * Returns whether a setting must not be used for a different etcd: the endpoints, the credentials and, for plain HTTP, the certificates.
 */
function isWithheld({ key }: FileValue, otherEndpoints: readonly string[] | undefined): boolean {
  if (otherEndpoints === undefined) return false;
  if (key === 'endpoints' || USERS.test(key)) return true;
  return CERTIFICATES.test(key) && otherEndpoints.some((endpoint) => endpoint.startsWith('http:'));
}

/** Applies the host's saved disk information. It describes the host, so it also applies to calls that do not use the default file. */
export function followRecordOfHost({ saved }: Call, host: Host): void {
  followDiskRecord(saved?.path ?? findDefaultFile(host));
}

/** A call that uses the settings of the installed service also gets its proxy and CAs, without which the store may be unreachable. */
export function followNetworkOfService({ saved, options }: Call, host: Host): void {
  // A local directory needs no proxy, and a proxy that was set for the webhook may be unable to reach the API server.
  if (options['kubeconfig'] !== undefined && options.storageProvider === 'Local') return;
  const file = join(host.service.settings, 'snapshot.env');
  const isOfService = saved !== undefined && resolve(saved.path) === defaultConfigPaths(host).system;
  if (isOfService && isReadable(file)) offerNetworkVariables(readVariables(file));
}

/**
 * Returns whether the call copies into the saved store without naming a server, as `copy --bucket OLD --to-bucket NEW` does after a move.
 */
function copiesIntoSaved({ options, settings }: Call, saved: CallOptions): boolean {
  const { toStorageProvider: storageProvider, toBucket: bucket, toStoreFolder: storeFolder } = options;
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

/** Returns whether a given flag conflicts with a setting of the default file. The flag wins, because the user did not ask for that file. */
function isOverruled(
  { key, name = '' }: Pick<FileValue, 'key' | 'name'>,
  { command: { flags }, settings }: Call,
): boolean {
  if (key === 'storeFolder' && settings.has('bucket')) return true;
  return [...settings.values()].some(
    ({ named }) => named.flag.conflicts?.includes(name) || flags[key]?.conflicts?.includes(named.name),
  );
}
