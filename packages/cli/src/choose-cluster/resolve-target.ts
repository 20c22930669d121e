/**
 * Decides which cluster a command means, before the command runs. The `uses` of its definition say what it needs.
 *
 * 1. Flags, variables and the file always win. The file of `init` counts only for its own cluster (`call/default-config.ts`).
 * 2. A bucket without a name is listed (`store/stored-clusters.ts`). Its only cluster is the one that is meant.
 * 3. A known cluster fills in the rest (`list-known.ts`): that of a daemon, of the installed service or of a fleet. A daemon that cannot be
 *    asked is known by the record in its state directory. One that has stopped comes last.
 * 4. etcdctl's variables are taken, unless they name another etcd than that of the backups.
 * 5. Endpoints that are still open come from the repository (`store/recorded-etcd.ts`), unless an etcd listens at the default address.
 * 6. A change that was given only endpoints finds the repository of that etcd for its safety backup (`same-etcd.ts`).
 *
 * What always holds:
 * - The backups of one cluster are never paired with the etcd of another, and credentials go only where they belong.
 * - Where two places compete, the command says which one it takes.
 * - A store that cannot be read decides nothing here. The command meets that failure again, and reports it.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type LocalizedText, shellLine, UsageError } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import { IdleFlagReporter } from '../options/idle-flags.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { isForPrograms } from '../options/understood-time.ts';
import { fromStore } from '../store/stored-clusters.ts';
import { usesOfCall, type Call, type CallOptions } from '../options/call.ts';
import type { Uses } from '../options/command-uses.ts';
import type { Options } from '../store/places.ts';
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
import { hasStoreKeys, offerStoreVariables } from '../store/store-env.ts';
import { systemPath } from '../settings/service-folders.ts';

export interface TargetHost extends Host {
  isTerminal: boolean;
  stderr?: { write(text: string): unknown };
}

/** The options of a call. Its password file may be temporary, so they end with the scope. */
export interface Target extends AsyncDisposable {
  readonly options: CallOptions;
  readonly idleFlags?: IdleFlagReporter;
}

const STORE_CREDENTIALS = ['storeCredentialsDir', 'storeCredentialsFile', 'storeProfile'];

/** These belong together: one that is given replaces the whole group of a known cluster. */
const ETCD_GROUPS = [
  ['cacert', 'insecureSkipTlsVerify'],
  ['cert', 'key'],
  ['etcdUsername', 'etcdPassword', 'etcdPasswordFile', 'maintenanceUsername', 'maintenancePasswordFile'],
];

/**
 * Completes the options that say where a command works, in the same way for all of them: flags, variables and the file come first, then
 * etcdctl's variables, then what a daemon, the installed service or a fleet knows, and last the defaults. Says which flags have no effect,
 * and what the command is going to change.
 * @throws UsageError; EtcdOpsError of a store, fleet or daemon that the options name.
 */
export async function resolveTarget(call: Call, host: TargetHost): Promise<Target> {
  const { command, settings } = call;
  const uses = usesOfCall(call);
  refuseAsOfWithFleet(uses, call.options);
  const idleFlags = await reportIdleFlags(call, uses, host);
  const search = { options: call.options, uses, isSet: (key: string) => settings.has(key) };
  const isNamedByEtcdctl =
    uses.repository === undefined && !settings.has('clusterName') && etcdctlEndpoints(host.environment) !== undefined;
  let found = uses.etcd === 'alone' && isNamedByEtcdctl ? {} : await findCluster(search, host);
  let options = withFound(command, search, found);
  let variables: LocalizedText | undefined;
  const tellUsed = (line: string): void => void (variables = { en: line, zh: line });
  if (uses.etcd !== undefined) {
    options = await withVariables({ ...search, options }, found.cluster, { ...host, tellUsed });
  }
  // The backup user never writes keys. A user from --user or etcdctl's variables is the operator's own, and may write.
  const isPerson =
    options['etcdUsername'] !== undefined && (settings.get('etcdUsername')?.origin ?? '--user') === '--user';
  if (uses.etcd !== undefined) options = withKnownEtcd(options, found.cluster, search);
  options = await withRecordedEtcd({ ...search, options }, host);
  await using opened = new AsyncDisposableStack();
  if (uses.etcd !== undefined) {
    ({ options } = opened.use(await withPasswordFile(options, { isWriter: isPerson && uses.writesAsUser === true })));
  }
  options = await withWorkingEndpoints({ ...search, options }, found.cluster, host);
  const isOnlyEtcd =
    options['endpoints'] !== undefined && (found.cluster ?? found.name ?? options['nats']) === undefined;
  if ((uses.backsUpFirst === true || uses.asksRecordedMembers === true) && isOnlyEtcd) {
    found = await findByEtcd({ ...search, options }, host);
    options = withFound(command, { ...search, options }, found);
  }

  const hasGained = ['bucket', 'clusterName', 'endpoints'].some((key) => options[key] !== call.options[key]);
  const isTargetShown = !isForPrograms(options) && (uses.logs !== true || host.isTerminal);
  const target = isTargetShown ? await nameTarget(options, uses) : undefined;
  for (const line of preamble({ variables, found: hasGained ? found : {}, target }, { options, uses })) host.tell(line);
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

/** Warns of the flags that the command's definition declares idle in this call, and returns the reporter for further ones. */
async function reportIdleFlags(call: Call, uses: Uses, host: TargetHost): Promise<IdleFlagReporter> {
  const { command, options, words, settings } = call;
  const reporter = new IdleFlagReporter(settings, await openIdleNotes(options, uses, host));
  for (const idle of [...(uses.idle ?? []), ...flagsOutOfScope(command, options, words)]) reporter.report(idle);
  return reporter;
}

/** A plain client needs an endpoint that works. Commands that check the members' health try all of them anyway. */
async function withWorkingEndpoints(
  { options, uses }: ClusterSearch,
  known: KnownCluster | undefined,
  host: Host,
): Promise<Options> {
  const isPlainClient = uses.fleet === undefined && (uses.etcd === 'alone' || uses.writesAsUser === true);
  if (!isPlainClient || known === undefined || options['endpoints'] !== known.etcd['endpoints']) return options;
  const { findWorkingEndpoints } = await import('./same-etcd.ts');
  return { ...options, endpoints: await findWorkingEndpoints(known, options, host) };
}

/** Only a fleet knows where it stores a cluster, so it is asked. If it cannot tell, the command reports why. */
async function nameTarget(options: Options, uses: Uses): Promise<LocalizedText | undefined> {
  if (uses.writes !== 'repository' || !isLeftToFleet({ options, uses })) return describeTarget(options, uses);
  const clusters = await askFleet({ options }).catch(() => []);
  const known = clusters.find(({ name }) => name === options['clusterName']);
  return known && describeTarget({ ...known.store, clusterName: known.name }, uses);
}

/** Takes the endpoints from the repository's record if nothing listens on etcd's default port on this machine. */
async function withRecordedEtcd(search: ClusterSearch, host: Host): Promise<Options> {
  const { options, uses, isSet } = search;
  // The repairs read the record themselves.
  const isUnset = needsEndpoints(search) && uses.repository !== 'creates' && uses.fleet !== 'one-cluster';
  if (!isUnset || !isSet('bucket') || isLeftToFleet(search) || options['allowOtherCluster'] === true) return options;
  const { isDefaultPortServed, reachOfRecord, readRecordedEtcd } = await import('../store/recorded-etcd.ts');
  if (await isDefaultPortServed(systemPath('/proc/net', host.environment))) return options;
  const name = (options['clusterName'] as string | undefined) ?? DEFAULT_CLUSTER;
  const recorded = await fromStore(options, host, (store) => readRecordedEtcd(store, name));
  const reach = recorded && reachOfRecord(recorded, options);
  if (recorded !== undefined && reach === undefined) {
    const flag = shellLine(['--endpoints', recorded.endpoints.join(',')]);
    host.tell({
      en: `The recorded members cannot be verified, so they get no credentials. If they are right, give ${flag}`,
      zh: `无法验证记录中的成员，因此不向其发送凭证。若地址无误，请给出 ${flag}`,
    });
  }
  return { ...options, ...reach };
}

/** Refuses --store-as-of with a daemon or fleet, because their services can read only the current state of the store. */
function refuseAsOfWithFleet({ fleet }: Uses, options: Options): void {
  const isAsked = options['nats'] !== undefined || (fleet === 'all-clusters' && options['stateDir'] !== undefined);
  if (options['storeAsOf'] === undefined || fleet === undefined || !isAsked) return;
  const message = {
    en: '--store-as-of needs the bucket itself: a daemon or fleet reads it only as it is now',
    zh: '--store-as-of 需要直接访问 bucket：守护进程与多集群服务只能读取其当前状态',
  };
  const remedy = {
    en: 'Give the flags of the store instead of --nats or --state-dir.',
    zh: '请给出存储的参数，而不是 --nats 或 --state-dir。',
  };
  throw new UsageError([{ message, remedy }]);
}

/** Fills the options that the user did not set from the cluster that was found: store, name, private keys, state directory and NATS. */
function withFound(command: Command, { options, uses, isSet }: ClusterSearch, found: Found): Options {
  const { cluster, name, stateDir, nats } = found;
  const directory = cluster?.stateDir ?? stateDir;
  const isUsable = (path: string | undefined): boolean =>
    uses.needsRunningDaemon !== true ||
    (uses.fleet !== undefined && path !== undefined && existsSync(join(path, 'nats.json')));
  const hasOwnCredentials = STORE_CREDENTIALS.some(isSet) || (isSet('bucket') && hasStoreKeys());
  const known = {
    ...cluster?.store,
    // Credentials come from one source.
    ...(hasOwnCredentials ? Object.fromEntries(STORE_CREDENTIALS.map((key) => [key, undefined])) : {}),
    clusterName: cluster?.name ?? name,
    identityFile: cluster?.identityFile,
    stateDir: isUsable(directory) ? directory : undefined,
    ...(uses.takesNats === true ? (cluster?.nats ?? nats) : {}),
  };
  const isUnset = ([key, value]: [string, unknown]): boolean =>
    value !== undefined && key in command.flags && !isSet(key);
  // `cluster` takes the store and the name as the settings of a cluster to add or remove.
  const offered =
    uses.fleet === 'all-clusters' && (uses.repository ?? uses.etcd) === undefined
      ? { stateDir: known.stateDir }
      : known;
  if (cluster?.variables !== undefined) offerStoreVariables(cluster.variables);
  const completed: Record<string, unknown> = {
    ...(cluster?.offsite && { offsite: cluster.offsite }),
    ...options,
    ...Object.fromEntries(Object.entries(offered).filter(isUnset)),
    ...found.store,
  };
  // This command takes --nats only to look up the cluster, which is done now.
  if (command.flags['nats']?.section === 'finding' && uses.takesNats !== true) delete completed['nats'];
  return completed;
}

/** Adds etcdctl's variables. Their code reads stores, so it is loaded only where one is set. */
async function withVariables(
  { options, uses }: ClusterSearch,
  known: KnownCluster | undefined,
  host: Host & { tellUsed: (line: string) => void },
): Promise<Options> {
  const { environment, tell, tellUsed } = host;
  const isAskedOfFleet = uses.fleet !== undefined && options['nats'] !== undefined;
  const isAskedOfDaemon = uses.etcd === 'alone' && uses.fleet !== undefined && options['stateDir'] !== undefined;
  const isManaged = isAskedOfFleet || (isAskedOfDaemon && known === undefined);
  if (!Object.keys(environment).some((name) => name.startsWith('ETCDCTL_'))) return options;
  if (isManaged && options['endpoints'] === undefined) return options;
  const { withEtcdctlReach, withEtcdctlVariables } = await import('../daemon/etcdctl-variables.ts');
  const context = { environment, tellUsed, tell: (line: string) => tell({ en: line, zh: line }) };
  if (isManaged || (uses.etcd === 'alone' && known === undefined)) return withEtcdctlReach(options, context);
  try {
    return await withEtcdctlVariables(options as Parameters<typeof withEtcdctlVariables>[0], context);
  } catch (error) {
    // Where the cluster is known or not needed, variables that name another one are only left out.
    if (!(error instanceof UsageError) || (uses.etcd !== 'if-named' && known === undefined)) throw error;
    tell({
      en: 'Not used: ETCDCTL_ENDPOINTS, which names another cluster',
      zh: '未使用 ETCDCTL_ENDPOINTS：它指向另一个集群',
    });
    return options;
  }
}

/** Certificates and passwords go only to the cluster that they belong to, and only if their files are on this host. */
function withKnownEtcd(options: Options, known: KnownCluster | undefined, { uses, isSet }: ClusterSearch): Options {
  if (known === undefined || (uses.etcd === 'if-named' && options['endpoints'] === undefined)) return options;
  const { etcd } = known;
  const endpoints = (options['endpoints'] ?? etcd['endpoints']) as string[];
  if (!ownsEndpoints(known, endpoints)) return options;
  const isUnset = (key: string): boolean => !isSet(key) && (options[key] === undefined || options[key] === false);
  const isMissingFile = (key: string): boolean => key.endsWith('File') && !existsSync(String(etcd[key]));
  const keys = ETCD_GROUPS.filter((group) => group.every(isUnset))
    .map((group) => group.filter((key) => etcd[key] !== undefined))
    .filter((group) => !group.some(isMissingFile));
  const insecureTransport =
    etcd['insecureTransport'] === false && !isSet('insecureTransport') ? ['insecureTransport'] : [];
  const taken = [...keys.flat(), ...insecureTransport].map((key) => [key, etcd[key]]);
  return { ...options, ...Object.fromEntries(taken), endpoints };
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
