/**
 * Decides which cluster a command works on, before the command runs. `uses` in the command's definition declares what it needs.
 *
 * 1. Flags, environment variables and the configuration file always take precedence. The file of `init` applies only to the cluster that it
 *    describes (`call/default-config.ts`).
 * 2. If a bucket is given without a cluster name, the bucket is listed (`store/stored-clusters.ts`). If it has one cluster, that cluster is
 *    used.
 * 3. A known cluster supplies the remaining options (`list-known.ts`). Clusters are known from a daemon, the installed service or a fleet.
 *    If a daemon does not respond, the record in its state directory is read. Stopped daemons are considered last.
 * 4. etcdctl's environment variables are used, unless they point to an etcd cluster other than the one that was backed up.
 * 5. If the endpoints are still unset, they come from the repository (`store/recorded-etcd.ts`). This step is skipped if an etcd listens on
 *    the default address.
 * 6. If a command changes etcd and was given only endpoints, the repository of that etcd is located for the safety backup (`same-etcd.ts`).
 *
 * These rules always apply:
 * - The backups of one cluster are never paired with another cluster's etcd, and credentials are sent only to the server they belong to.
 * - If two locations match, the command prints which one it uses.
 * - Defaults never replace settings that this user may not read (`require-settings.ts`).
 * - Errors from reading a store are ignored here. The command itself runs into the same error, and reports it.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isMissing } from '@etcd-ops/core';
import { type LocalizedText, shellLine, UsageError } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import { IdleFlagReporter } from '../options/idle-flags.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { fromStore } from '../store/stored-clusters.ts';
import { usesOfCall, type Call, type CallOptions } from '../options/call.ts';
import type { Uses } from '../options/command-uses.ts';
import type { Options } from '../store/locations.ts';
import { describeTarget, preamble } from './describe-target.ts';
import { findCapture } from './find-capture.ts';
import {
  findByEtcd,
  findCluster,
  isLeftToFleet,
  needsEndpoints,
  type ClusterSearch,
  type Found,
} from './find-cluster.ts';
import { etcdctlEndpoints, ownsEndpoints, type KnownCluster } from './known-cluster.ts';
import { flagsOutOfScope } from '../options/flag-scopes.ts';
import { openIdleNotes } from './idle-notes.ts';
import { askFleet, type Host } from './list-known.ts';
import { requireServiceSettings } from './require-settings.ts';
import { chooseSshUse } from './ssh-use.ts';
import { hasStoreKeys, offerStoreVariables } from '../store/store-env.ts';
import { systemPath } from '../settings/service-folders.ts';

export interface TargetHost extends Host {
  isTerminal: boolean;
  stderr?: { write(text: string): unknown };
}

/** The completed options of a command. Disposing of the target deletes the temporary password file, if there is one. */
export interface Target extends AsyncDisposable {
  readonly options: CallOptions;
  readonly idleFlags?: IdleFlagReporter;
}

const STORE_CREDENTIALS = ['storeCredentialsDir', 'storeCredentialsFile', 'storeProfile'];

/** Groups of related options. If the user sets one option of a group, none of that group is taken from a daemon, service or fleet. */
const ETCD_GROUPS = [
  ['cacert', 'insecureSkipTlsVerify'],
  ['cert', 'key'],
  ['etcdUsername', 'etcdPassword', 'etcdPasswordFile', 'maintenanceUsername', 'maintenancePasswordFile'],
];

/**
 * Completes the options that select a command's cluster and backups, in the same way for all commands. The order of precedence is: flags,
 * environment variables and the configuration file; etcdctl's environment variables; the settings of a daemon, the installed service or a
 * fleet; and the defaults. Prints which flags have no effect, and what the command is going to change.
 * @throws UsageError; EtcdOpsError from a store, fleet or daemon that the options name.
 */
export async function resolveTarget(call: Call, host: TargetHost): Promise<Target> {
  const { command, settings } = call;
  const uses = usesOfCall(call);
  refuseAsOfWithFleet(uses, call.options);
  await requireServiceSettings(call, host);
  const idleFlags = await reportIdleFlags(call, uses, host);
  const search = { options: call.options, uses, isSet: (key: string) => settings.has(key) };
  const isNamedByEtcdctl =
    uses.repository === undefined && !settings.has('clusterName') && etcdctlEndpoints(host.environment) !== undefined;
  // A command that works on etcd alone needs no search if etcdctl's environment variables name that etcd.
  let found = uses.etcd === 'alone' && isNamedByEtcdctl ? {} : await findCluster(search, host);
  let options = withFoundCluster(command, search, found);
  let variablesNote: LocalizedText | undefined;
  const tellUsed = (line: string): void => void (variablesNote = { en: line, zh: line });
  if (uses.etcd !== undefined) {
    options = await withEtcdctlEnvironment({ ...search, options }, found.cluster, { ...host, tellUsed });
  }
  if (uses.tunnelsToEtcd === true) options = { ...options, sshUse: chooseSshUse(call, options, idleFlags) };
  // The etcd user in the saved backup settings is never used to write keys. Writing is allowed with a user that the operator chose through
  // --user or etcdctl's environment variables.
  const isUserChosenByOperator =
    options['etcdUsername'] !== undefined && (settings.get('etcdUsername')?.origin ?? '--user') === '--user';
  if (uses.etcd !== undefined) options = withKnownEtcd(options, found.cluster, search);
  options = await withRecordedEtcd({ ...search, options }, host);
  await using opened = new AsyncDisposableStack();
  if (uses.etcd !== undefined) {
    ({ options } = opened.use(
      await withPasswordFile(options, { isWriter: isUserChosenByOperator && uses.writesAsUser === true }),
    ));
  }
  options = await withWorkingEndpoints({ ...search, options }, found.cluster, host);
  // If only the endpoints are known, find the repository of that etcd, for a safety backup or for its recorded members.
  const knowsOnlyEndpoints =
    options['endpoints'] !== undefined && (found.cluster ?? found.name ?? options['nats']) === undefined;
  if ((uses.backsUpFirst === true || uses.asksRecordedMembers === true) && knowsOnlyEndpoints) {
    found = await findByEtcd({ ...search, options }, host);
    options = withFoundCluster(command, { ...search, options }, found);
  }

  // The found cluster is announced only if it has changed where the command goes.
  const hasFilledInTarget = ['bucket', 'clusterName', 'endpoints'].some((key) => options[key] !== call.options[key]);
  const isTargetShown = !isForPrograms(options) && (uses.logs !== true || host.isTerminal);
  const target = isTargetShown ? await describeFinalTarget(options, uses) : undefined;
  for (const line of preamble(
    { variables: variablesNote, found: hasFilledInTarget ? found : {}, target },
    { options, uses },
  )) {
    host.tell(line);
  }
  if (uses.flushes === true) {
    options = { ...options, capturedBy: await findCapture({ options, cluster: found.cluster }, call, host) };
  }
  if (uses.findsApiServerKeys === true && call.saved?.role !== undefined) {
    const { readFoundKeys } = await import('./api-server-keys.ts');
    options = { ...options, foundKeys: await readFoundKeys({ ...call, options }, host) };
  }
  const kept = opened.move();
  return { options, idleFlags, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Warns about flags that have no effect according to the command's definition. The returned object can report more such flags later. */
async function reportIdleFlags(call: Call, uses: Uses, host: TargetHost): Promise<IdleFlagReporter> {
  const { command, options, words, settings } = call;
  const reporter = new IdleFlagReporter(settings, await openIdleNotes(options, uses, host));
  for (const idle of [...(uses.idle ?? []), ...flagsOutOfScope(command, options, words)]) reporter.report(idle);
  return reporter;
}

/** Selects working endpoints for a command that needs only one connection. Commands that check the members' health try all endpoints. */
async function withWorkingEndpoints(
  { options, uses }: ClusterSearch,
  known: KnownCluster | undefined,
  host: Host,
): Promise<Options> {
  const isPlainClient = uses.fleet === undefined && (uses.etcd === 'alone' || uses.writesAsUser === true);
  // The endpoints are compared by identity, so this applies only if they were taken from the known cluster.
  if (options['sshUse'] === 'always') return options;
  if (!isPlainClient || known === undefined || options['endpoints'] !== known.etcd['endpoints']) return options;
  const { findWorkingEndpoints } = await import('./same-etcd.ts');
  return { ...options, endpoints: await findWorkingEndpoints(known, options, host) };
}

/**
 * Describes the command's target. For a cluster of a fleet, it asks the fleet for the store. A failure of that request is ignored here,
 * because the command reports it later.
 */
async function describeFinalTarget(options: Options, uses: Uses): Promise<LocalizedText | undefined> {
  if (uses.writes !== 'repository' || !isLeftToFleet({ options, uses })) return describeTarget(options, uses);
  const clusters = await askFleet({ options }).catch(() => []);
  const known = clusters.find(({ name }) => name === options['clusterName']);
  return known && describeTarget({ ...known.store, clusterName: known.name }, uses);
}

/** Uses the etcd endpoints that are recorded in the repository, if nothing listens on etcd's default port on this machine. */
async function withRecordedEtcd(search: ClusterSearch, host: Host): Promise<Options> {
  const { options, uses, isSet } = search;
  // The `recover` commands read the recorded etcd endpoints from the repository themselves.
  const isUnset = needsEndpoints(search) && uses.repository !== 'creates' && uses.fleet !== 'one-cluster';
  if (!isUnset || !isSet('bucket') || isLeftToFleet(search) || options['allowOtherCluster'] === true) return options;
  if (options['sshUse'] === 'always') return options;
  const { isDefaultPortServed, reachOfRecord, readRecordedEtcd } = await import('../store/recorded-etcd.ts');
  if (await isDefaultPortServed(systemPath('/proc/net', host.environment))) {
    // An etcd on a workstation is either a tunnel to the cluster, or has nothing to do with it.
    return options['isOfWorkstation'] === true ? { ...options, areEndpointsBorrowed: true } : options;
  }
  const name = (options['clusterName'] as string | undefined) ?? DEFAULT_CLUSTER;
  const recorded = await fromStore(options, host, (store) => readRecordedEtcd(store, name));
  // `reachOfRecord` returns the options that connect to the recorded etcd, or undefined if that is not safe.
  const reach = recorded && reachOfRecord(recorded, options);
  if (recorded !== undefined && reach === undefined && options['sshUse'] === undefined) {
    const flag = shellLine(['--endpoints', recorded.endpoints.join(',')]);
    host.tell({
      en: `The etcd addresses recorded in the backups cannot be verified, so no credentials are sent to them. If the addresses are correct, add ${flag}`,
      zh: `无法验证记录中的成员，因此不向其发送凭证。若地址无误，请给出 ${flag}`,
    });
  }
  return { ...options, ...reach, areEndpointsBorrowed: true };
}

/** Refuses --store-as-of with a daemon or fleet, because their services can read only the current state of the store. */
function refuseAsOfWithFleet({ fleet }: Uses, options: Options): void {
  const asksServices = options['nats'] !== undefined || (fleet === 'all-clusters' && options['stateDir'] !== undefined);
  if (options['storeAsOf'] === undefined || fleet === undefined || !asksServices) return;
  const message = {
    en: '--store-as-of needs direct access to the bucket, because a daemon or fleet can read only the current state of the bucket',
    zh: '--store-as-of 需要直接访问 bucket：守护进程与多集群服务只能读取其当前状态',
  };
  const remedy = {
    en: 'Specify the store with --bucket and the --store-... flags, instead of --nats or --state-dir.',
    zh: '请用 --bucket 和 --store-... 参数指定存储，而不是 --nats 或 --state-dir。',
  };
  throw new UsageError([{ message, remedy }]);
}

/** Fills the options that the user did not set from the cluster that was found: store, name, private keys, state directory and NATS. */
function withFoundCluster(command: Command, { options, uses, isSet }: ClusterSearch, found: Found): Options {
  const { cluster, name, stateDir, nats } = found;
  const directory = cluster?.stateDir ?? stateDir;
  // A command that needs a running daemon gets the state directory only if it has the daemon's connection file.
  const isUsableStateDir = (path: string | undefined): boolean =>
    uses.needsRunningDaemon !== true ||
    (uses.fleet !== undefined && path !== undefined && existsSync(join(path, 'nats.json')));
  const hasOwnCredentials = STORE_CREDENTIALS.some(isSet) || (isSet('bucket') && hasStoreKeys());
  const foundOptions = {
    ...cluster?.store,
    // The store credentials that the user gave must not be mixed with those from the settings of the daemon, service or fleet.
    ...(hasOwnCredentials ? Object.fromEntries(STORE_CREDENTIALS.map((key) => [key, undefined])) : {}),
    clusterName: cluster?.name ?? name,
    identityFile: cluster?.identityFile,
    stateDir: isUsableStateDir(directory) ? directory : undefined,
    ...(uses.takesNats === true ? (cluster?.nats ?? nats) : {}),
  };
  const mayFillIn = ([key, value]: [string, unknown]): boolean =>
    value !== undefined && key in command.flags && !isSet(key);
  // For `etcd-ops cluster`, only the state directory is filled in. That command's store and name flags describe the cluster to add or
  // remove, so they must not be filled in from another cluster.
  const offered =
    uses.fleet === 'all-clusters' && (uses.repository ?? uses.etcd) === undefined
      ? { stateDir: foundOptions.stateDir }
      : foundOptions;
  if (cluster?.variables !== undefined) offerStoreVariables(cluster.variables);
  const completed: Record<string, unknown> = {
    ...(cluster?.offsite && { offsite: cluster.offsite }),
    ...options,
    ...Object.fromEntries(Object.entries(offered).filter(mayFillIn)),
    ...found.store,
  };
  // This command accepts --nats only to look up the cluster. The lookup is finished, so the option is removed.
  if (command.flags['nats']?.section === 'finding' && uses.takesNats !== true) delete completed['nats'];
  return completed;
}

/**
 * Adds the settings from etcdctl's environment variables. The module that reads these variables imports the store clients, which are slow
 * to load. It is therefore loaded only if one of the variables is set.
 */
async function withEtcdctlEnvironment(
  { options, uses }: ClusterSearch,
  known: KnownCluster | undefined,
  host: Host & { tellUsed: (line: string) => void },
): Promise<Options> {
  const { environment, tell, tellUsed } = host;
  const isAskedOfFleet = uses.fleet !== undefined && options['nats'] !== undefined;
  const isAskedOfDaemon = uses.etcd === 'alone' && uses.fleet !== undefined && options['stateDir'] !== undefined;
  const asksServices = isAskedOfFleet || (isAskedOfDaemon && known === undefined);
  if (!Object.keys(environment).some((name) => name.startsWith('ETCDCTL_'))) return options;
  // The services know their own etcd, so the variables matter only if the user has also given endpoints.
  if (asksServices && options['endpoints'] === undefined) return options;
  const { withEtcdctlReach, withEtcdctlVariables } = await import('../daemon/etcdctl-variables.ts');
  const context = { environment, tellUsed, tell: (line: string) => tell({ en: line, zh: line }) };
  // Without a repository there is nothing to check the variables against, and `withEtcdctlReach` uses them as they are.
  if (asksServices || (uses.etcd === 'alone' && known === undefined)) return withEtcdctlReach(options, context);
  try {
    return await withEtcdctlVariables(options as Parameters<typeof withEtcdctlVariables>[0], context);
  } catch (error) {
    // etcdctl's environment variables may point to another cluster. They are ignored, instead of causing an error, if the command's cluster
    // has already been found or if the command can run without etcd.
    if (!(error instanceof UsageError) || (uses.etcd !== 'if-named' && known === undefined)) throw error;
    tell({
      en: 'Not used: ETCDCTL_ENDPOINTS, which names another cluster',
      zh: '未使用 ETCDCTL_ENDPOINTS：它指向另一个集群',
    });
    return options;
  }
}

/**
 * Adds the etcd settings with which a daemon, service or fleet backs up the cluster `known`. Certificates and passwords are used only for
 * that cluster, and only if their files exist on this machine.
 */
function withKnownEtcd(options: Options, known: KnownCluster | undefined, { uses, isSet }: ClusterSearch): Options {
  if (known === undefined || (uses.etcd === 'if-named' && options['endpoints'] === undefined)) return options;
  const { etcd } = known;
  const endpoints = (options['endpoints'] ?? etcd['endpoints']) as string[];
  if (!ownsEndpoints(known, endpoints)) return options;
  const isUnset = (key: string): boolean => !isSet(key) && (options[key] === undefined || options[key] === false);
  const isMissingFile = (key: string): boolean => key.endsWith('File') && isMissing(String(etcd[key]));
  // Take a group of settings only if the user has set none of them, and all its files exist.
  const usableGroups = ETCD_GROUPS.filter((group) => group.every(isUnset))
    .map((group) => group.filter((key) => etcd[key] !== undefined))
    .filter((group) => !group.some(isMissingFile));
  const insecureTransport =
    etcd['insecureTransport'] === false && !isSet('insecureTransport') ? ['insecureTransport'] : [];
  const taken = [...usableGroups.flat(), ...insecureTransport].map((key) => [key, etcd[key]]);
  const isOfFleet = known.fleet !== undefined && options['endpoints'] === undefined;
  return { ...options, ...Object.fromEntries(taken), endpoints, ...(isOfFleet && { areEndpointsBorrowed: true }) };
}

/** Moves the etcd password into a file, so that later code sees only a user name and a password file. */
async function withPasswordFile(options: Options, { isWriter }: { isWriter: boolean }): Promise<Target> {
  if (options['etcdUsername'] === undefined) return { options, [Symbol.asyncDispose]: async () => undefined };
  const { passwordFileOf } = await import('../daemon/password-file.ts');
  const password = await passwordFileOf(options);
  const { etcdPassword: _, ...others } = options;
  const completed: Record<string, unknown> = { ...others, ...password.options };
  if (isWriter && options['writeUsername'] === undefined) {
    completed['writeUsername'] = completed['etcdUsername'];
    completed['writePasswordFile'] = completed['etcdPasswordFile'];
  }
  return { options: completed, [Symbol.asyncDispose]: () => password[Symbol.asyncDispose]() };
}
