/**
 * The file that `init` writes is matched to a call with the comparisons of `known-cluster.ts`, but it is not one of the known clusters.
 * Those only fill in where a cluster is, after the options are checked. This file may hold any setting, such as recipients, retention or
 * receivers. It outranks etcdctl's variables and all daemons, and it also serves the commands that create a repository.
 */
import { isAbsolute, join, resolve } from 'node:path';
import { followDiskRecord } from '@etcd-ops/core';
import { UsageError } from '@etcd-ops/texts';
import { readCommandLine, type CommandLine } from '../command-line/command-line.ts';
import { flagName, type Command } from '../options/define-command.ts';
import { readsConfigFile } from '../options/flag-index.ts';
import type { FileValue } from '../options/resolve-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { offerNetworkVariables } from '../store/store-env.ts';
import { COMMAND_USES, type Options } from '../options/command-uses.ts';
import { etcdctlEndpoints, isSameStore, ownsEndpoints } from '../choose-cluster/known-cluster.ts';
import type { Host } from '../choose-cluster/list-known.ts';
import { readVariables } from '../settings/read-variables.ts';
import { isReadable } from '../settings/service-folders.ts';

type Line = Extract<CommandLine, { kind: 'run' }>;

const USERS = /^(?:etcd|maintenance|write)(?:Username|Password)/;
const CERTIFICATES = /^(?:cacert|cert|key|etcdCacert|etcdCert|etcdKey)$/;

/** Returns where `init` writes its file. Source for the user's place: XDG Base Directory Specification. */
export function defaultConfigPaths({ environment, service }: Omit<Host, 'tell'>): {
  user: string | undefined;
  system: string;
} {
  const { XDG_CONFIG_HOME: named, HOME: home } = environment;
  const folder = named !== undefined && isAbsolute(named) ? named : home && join(home, '.config');
  return {
    user: folder ? join(folder, 'etcd-ops', 'config.yaml') : undefined,
    system: join(service.settings, 'config.yaml'),
  };
}

/**
 * Applies the configuration file that `init` wrote, unless the call names another cluster or another file. A call that names the file's own
 * cluster gets it, too, because that is how printed commands find the key and the credentials.
 * @throws UsageError for a mistake in the file.
 */
export async function withDefaultConfig(
  command: Command,
  args: readonly string[],
  line: Line,
  host: Host & { isTerminal?: boolean },
): Promise<Line> {
  const { options, used, argument, more } = line;
  if (!readsConfigFile(command) || used.has('config') || used.has('nats')) return line;
  // The file matters only to commands that use backups or etcd, and to a `notify test` that names no receiver.
  const uses = COMMAND_USES[command.name]?.(options, argument === undefined ? [] : [argument, ...more]) ?? {};
  const testsSavedReceivers =
    command.name === 'notify' && ![...used.keys()].some((key) => /^(?:notify|heartbeat|file)/.test(key));
  if ((uses.repository ?? uses.etcd) === undefined && !testsSavedReceivers) return line;
  const path = Object.values(defaultConfigPaths(host)).find(isReadable);
  if (path === undefined) return line;

  const { snapshotCommand } = await import('../snapshot/snapshot-command.ts');
  const { readConfigFile } = await import('../settings/config-file.ts');
  const file = await readConfigFile(path, snapshotCommand);
  if (file.problems.length > 0) throw new UsageError(file.problems);
  const saved = ((await readCommandLine(snapshotCommand, [], {}, file.values)) as Line).options;
  const endpoints = (options['endpoints'] as string[] | undefined) ?? etcdctlEndpoints(host.environment);
  const isOtherEtcd = uses.etcd !== undefined && endpoints !== undefined && !ownsEndpoints({ etcd: saved }, endpoints);
  const withoutFile = async (correction?: string[]): Promise<Line> => {
    const { droppedNote, missingFlags } = await import('./dropped-settings.ts');
    const usable = Object.entries(command.flags).filter(
      ([key]) => !isOverruled({ key, name: flagName(key) }, command, line),
    );
    const needsEtcd = uses.etcd !== undefined && uses.etcd !== 'if-named' && !isOtherEtcd;
    const note = droppedNote(
      path,
      saved,
      correction ?? missingFlags(Object.fromEntries(usable), line, saved, needsEtcd),
    );
    // Where a program reads standard error, only a failure has room for the note.
    if (isForPrograms(options) || (uses.logs === true && host.isTerminal !== true)) {
      return { ...line, failureNote: note };
    }
    host.tell(note);
    return line;
  };
  if (namesOtherBackups(line, saved) && !copiesIntoSaved(line, saved)) return await withoutFile();
  if (!used.has('clusterName')) {
    // Only a command that compares etcd with its backups notices when the endpoints belong to another cluster.
    const isCompared = uses.repository === 'finds' && uses.etcd === 'of-backups';
    if (uses.repository === 'named' && !used.has('bucket')) return line;
    // The name is not suggested for another etcd, which would then be backed up into this cluster's repository.
    if (isOtherEtcd && !isCompared) return await withoutFile([]);
    if (uses.repository === 'named' || (used.has('stateDir') && !used.has('bucket'))) {
      return await withoutFile(['--cluster-name', String(saved['clusterName'])]);
    }
  }

  // For another etcd, the file's endpoints and logins are not used, nor are its certificates for a plain HTTP endpoint.
  const isWithheld = ({ key }: FileValue): boolean =>
    isOtherEtcd &&
    (key === 'endpoints' ||
      USERS.test(key) ||
      (CERTIFICATES.test(key) && endpoints.some((one) => one.startsWith('http:'))));
  const values = file.valuesOf(command).filter((value) => !isWithheld(value) && !isOverruled(value, command, line));
  if (!isForPrograms(options)) host.tell({ en: `Settings from ${path}`, zh: `设置取自 ${path}` });
  const completed = (await readCommandLine(command, args, host.environment, values)) as Line;
  return {
    ...completed,
    isOfInit: file.isOfInit,
    isOfWorkstation: file.isOfWorkstation,
    configPath: path,
    daemonStateDir: file.daemonStateDir,
    offsiteSettings: file.offsiteSettings,
  };
}

/** The record of the disks describes the host, so it also serves a call for which the default file has no settings. */
export function followRecordOfHost({ configPath }: Line, host: Host): void {
  followDiskRecord(configPath ?? Object.values(defaultConfigPaths(host)).find(isReadable));
}

/** A call that uses the settings of the installed service also gets its proxy and CAs, without which the store may be unreachable. */
export function followNetworkOfService({ configPath, options }: Line, host: Host): void {
  // A folder needs no proxy, and that of the webhook may not reach the API server.
  if (options['kubeconfig'] !== undefined && options['storageProvider'] === 'Local') return;
  const file = join(host.service.settings, 'snapshot.env');
  const isOfService = configPath !== undefined && resolve(configPath) === defaultConfigPaths(host).system;
  if (isOfService && isReadable(file)) offerNetworkVariables(readVariables(file));
}

export function namesOtherBackups({ options, used }: Line, saved: Options): boolean {
  // The account is not compared, because a call may add one that the file leaves to its credentials.
  const { storageProvider, bucket, storeFolder } = options;
  const differs = (key: string): boolean => used.has(key) && options[key] !== saved[key];
  return (
    ['clusterName', 'storageProvider', 'storeEndpoint', 'storeFolder'].some(differs) ||
    (used.has('bucket') && !isSameStore(saved, { storageProvider, bucket, storeFolder }))
  );
}

/** After a move, `copy --bucket OLD --to-bucket NEW` names the saved store as its target, and no server of its own. */
function copiesIntoSaved({ options, used }: Line, saved: Options): boolean {
  const { toStorageProvider: storageProvider, toBucket: bucket, toStoreFolder: storeFolder } = options;
  if (
    bucket === undefined ||
    storageProvider === undefined ||
    [...used.keys()].some((key) => /^(?:store|toStore)/.test(key))
  ) {
    return false;
  }
  const isOwnCluster = !used.has('clusterName') || options['clusterName'] === saved['clusterName'];
  return isOwnCluster && isSameStore(saved, { storageProvider, bucket, storeFolder });
}

/** Returns whether a given flag conflicts with a setting of the default file. The flag wins, because the user did not ask for that file. */
function isOverruled({ key, name = '' }: Pick<FileValue, 'key' | 'name'>, { flags }: Command, { used }: Line): boolean {
  if (key === 'storeFolder' && used.has('bucket')) return true;
  return [...used.values()].some(
    ({ named }) => named.flag.conflicts?.includes(name) || flags[key]?.conflicts?.includes(named.name),
  );
}
