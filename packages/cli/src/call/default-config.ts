/**
 * The file that `init` writes is matched to a call with the comparisons of `choose-cluster/known-cluster.ts`, but it is not one of the
 * known clusters. Those only fill in where a cluster is, after the options are checked. This file may hold any setting, such as
 * recipients, retention or receivers. It outranks etcdctl's variables and all daemons, and it also serves the commands that create a
 * repository.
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
 * cluster gets it, too, because that is how printed commands find the key and the credentials. The user is told whether it is used.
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
  // Such a call needs a name to get the backups of any cluster, so the file is not worth a note.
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
  // Where a program reads standard error, only a failure has room for the note.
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

/** Returns the endpoints of the call, or those of etcdctl's variables, if they are not the daemon's. */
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
  // The name is not suggested for another etcd, which would then be backed up into this cluster's repository.
  if (isOtherEtcd && !isCompared) return [];
  const needsName = uses.repository === 'named' || (settings.has('stateDir') && !settings.has('bucket'));
  return needsName ? ['--cluster-name', String(daemon.clusterName)] : undefined;
}

/** For another etcd, the file's endpoints and logins are not used, nor are its certificates for a plain HTTP endpoint. */
function isWithheld({ key }: FileValue, otherEndpoints: readonly string[] | undefined): boolean {
  if (otherEndpoints === undefined) return false;
  if (key === 'endpoints' || USERS.test(key)) return true;
  return CERTIFICATES.test(key) && otherEndpoints.some((endpoint) => endpoint.startsWith('http:'));
}

/** The record of the disks describes the host, so it also serves a call for which the default file has no settings. */
export function followRecordOfHost({ saved }: Call, host: Host): void {
  followDiskRecord(saved?.path ?? findDefaultFile(host));
}

/** A call that uses the settings of the installed service also gets its proxy and CAs, without which the store may be unreachable. */
export function followNetworkOfService({ saved, options }: Call, host: Host): void {
  // A folder needs no proxy, and that of the webhook may not reach the API server.
  if (options['kubeconfig'] !== undefined && options.storageProvider === 'Local') return;
  const file = join(host.service.settings, 'snapshot.env');
  const isOfService = saved !== undefined && resolve(saved.path) === defaultConfigPaths(host).system;
  if (isOfService && isReadable(file)) offerNetworkVariables(readVariables(file));
}

/** After a move, `copy --bucket OLD --to-bucket NEW` names the saved store as its target, and no server of its own. */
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
