import { clusterPrefix, readValue, type ObjectStore } from '@etcd-ops/core';
import { addressOf } from '@etcd-ops/core/addresses';
import { processEnvironment } from '@etcd-ops/service-kit';
import { languageOf, type LocalizedText, UsageError, ValueError } from '@etcd-ops/texts';
import { storeSpec } from '../store/store-spec.ts';
import { parseEndpoints, parsePath } from '@etcd-ops/texts/parse';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { ENDPOINTS_DEFAULT } from '../options/etcd-spec.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { invalidValueProblem } from '../options/resolve-options.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { readRecordedEtcd, sharesAddress } from '../store/recorded-etcd.ts';
import { writeStderr } from '../output/say.ts';

type ConnectionOptions = Partial<EtcdOptions>;
type ConnectionKey = 'endpoints' | 'cacert' | 'cert' | 'key' | 'etcdUsername' | 'etcdPassword';
type VariableValues = Partial<Record<ConnectionKey, unknown>>;

/** Environment variables of etcdctl. Source: etcdctl/README.md of etcd. */
const VARIABLES = {
  endpoints: { name: 'ETCDCTL_ENDPOINTS', form: 'ascii', parse: parseEndpoints },
  cacert: { name: 'ETCDCTL_CACERT', form: 'word', parse: parsePath },
  cert: { name: 'ETCDCTL_CERT', form: 'word', parse: parsePath },
  key: { name: 'ETCDCTL_KEY', form: 'word', parse: parsePath },
  etcdUsername: { name: 'ETCDCTL_USER', form: 'user', parse: String },
  etcdPassword: { name: 'ETCDCTL_PASSWORD', form: 'verbatim', parse: String },
} as const;
const NO_REASON: LocalizedText = { en: '', zh: '' };
const TLS_KEYS: readonly ConnectionKey[] = ['cacert', 'cert', 'key'];

export interface EtcdctlContext {
  environment?: Readonly<Record<string, string | undefined>>;
  /** Prints a notice for the user. By default it writes to standard error. */
  tell?: (line: string) => void;
  /** Receives the line that lists the environment variables that were used. The default is `tell`. */
  tellUsed?: (line: string) => void;
  /** If false, ETCDCTL_USER and ETCDCTL_PASSWORD are ignored, because the command accepts a password only as a file. */
  withUser?: boolean;
}

/**
 * Adds connection settings from etcdctl's environment variables, unless a flag, an `ETCD_OPS_` variable or the configuration file sets
 * them. The variables are not used if they would connect an existing repository to a different etcd cluster.
 * @throws UsageError for an invalid variable; EtcdOpsError if the store cannot be searched for the repository.
 */
export async function withEtcdctlVariables<Options extends ConnectionOptions & ChosenStoreOptions>(
  options: Options,
  { environment = processEnvironment(), tell = printNotice, tellUsed = tell, withUser = true }: EtcdctlContext = {},
): Promise<Options> {
  const fromVariables = readUnsetOptions(options, environment, withUser);
  if (Object.keys(fromVariables).length === 0) return options;
  // If the environment variables name only etcd's default endpoint, they are not checked against the backup store. The check is skipped
  // because a daemon must be able to start while its store is unreachable.
  if (namesOnlyDefaultEndpoint(fromVariables)) return { ...options, ...fromVariables };
  // With --destination, --store-as-of applies only to that secondary store, because the primary store may not have versioning enabled.
  await using store = await openGivenStore(storeSpec(options), options.destination === undefined ? options : {});
  const { used, reason } = await selectCompatibleValues(store, options, fromVariables);
  const usedNames = namesOf(Object.keys(used));
  const unusedNames = namesOf(Object.keys(fromVariables).filter((key) => !(key in used)));
  if (usedNames !== '') tellUsed(usedSentence(usedNames, environment));
  const unused = { en: `Not used: ${unusedNames}; ${reason.en}`, zh: `未使用 ${unusedNames}：${reason.zh}` };
  if (unusedNames !== '') tell(unused[languageOf(environment)]);
  return { ...options, ...used };
}

/**
 * Works like `withEtcdctlVariables`, but for a command that uses no backup repository. Without a repository there is no record of the
 * cluster's endpoints to compare with, so etcdctl's environment variables are used unchecked.
 * @throws UsageError for a variable that cannot be read.
 */
export function withEtcdctlReach<Options extends ConnectionOptions>(
  options: Options,
  { environment = processEnvironment(), tell = printNotice, tellUsed = tell }: EtcdctlContext = {},
): Options {
  const fromVariables = readUnsetOptions(options, environment, true);
  const usedNames = namesOf(Object.keys(fromVariables));
  if (usedNames !== '') tellUsed(usedSentence(usedNames, environment));
  return { ...options, ...fromVariables };
}

export function etcdctlOptions(
  options: ConnectionOptions,
  environment: NonNullable<EtcdctlContext['environment']>,
): VariableValues {
  return readUnsetOptions(options, environment, true);
}

function usedSentence(names: string, environment: NonNullable<EtcdctlContext['environment']>): string {
  return { en: `Connecting to etcd with the environment variables ${names}`, zh: `访问 etcd 使用环境变量 ${names}` }[
    languageOf(environment)
  ];
}

/** Returns the values of etcdctl's environment variables for the options that are still unset. */
function readUnsetOptions(
  options: ConnectionOptions,
  environment: NonNullable<EtcdctlContext['environment']>,
  withUser: boolean,
): VariableValues {
  const fromVariables: VariableValues = {};
  for (const [key, { name, form, parse }] of Object.entries(VARIABLES)) {
    const text = readValue(environment[name] ?? '', form);
    const isUser = key === 'etcdUsername' || key === 'etcdPassword';
    if (text === '' || options[key as ConnectionKey] !== undefined || (isUser && !withUser)) continue;
    try {
      fromVariables[key as ConnectionKey] = parse(text);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      throw new UsageError([invalidValueProblem(name, [text], error)]);
    }
  }
  // A password file takes precedence, and a password without a user has no use.
  const user = options.etcdUsername ?? (fromVariables.etcdUsername as string | undefined);
  if (options.etcdPasswordFile !== undefined || user === undefined) delete fromVariables.etcdPassword;
  const password = options.etcdPasswordFile ?? options.etcdPassword ?? fromVariables.etcdPassword;
  // Ignore a user without a password unless there is a terminal. etcdctl would prompt for the password, but a daemon cannot.
  if (user?.includes(':') === false && password === undefined && !process.stdin.isTTY) {
    delete fromVariables.etcdUsername;
  }
  return fromVariables;
}

function namesOnlyDefaultEndpoint({ endpoints, ...others }: VariableValues): boolean {
  const defaults = ENDPOINTS_DEFAULT.map(addressOf);
  const named = (endpoints as string[] | undefined) ?? [];
  return Object.keys(others).length === 0 && named.every((endpoint) => defaults.includes(addressOf(endpoint)));
}

/**
 * Selects the values from etcdctl's environment variables that are safe to use. A value is unsafe if it would connect an existing
 * repository to a different etcd cluster.
 */
async function selectCompatibleValues(
  store: ObjectStore,
  options: ConnectionOptions & RepositoryOptions,
  fromVariables: VariableValues,
): Promise<{ used: VariableValues; reason: LocalizedText }> {
  const { clusterName } = options;
  const stored = await readStoredSpec(store, clusterName);
  // A new repository cannot conflict with any etcd.
  if (stored === undefined && !(await repositoryExists(store, clusterName))) {
    return { used: fromVariables, reason: NO_REASON };
  }
  const recorded = stored?.spec;
  const backedUpAddresses = new Set((recorded?.endpoints ?? ENDPOINTS_DEFAULT).map(addressOf));
  const wanted = options.endpoints ?? (fromVariables.endpoints as string[] | undefined) ?? ENDPOINTS_DEFAULT;
  const isRecordedMember = async (): Promise<boolean> =>
    sharesAddress(wanted, (await readRecordedEtcd(store, clusterName))?.endpoints ?? []);
  // The variables name an etcd that is neither the backed-up endpoint nor one of its recorded members.
  if (
    options.endpoints === undefined &&
    !sharesAddress(wanted, [...backedUpAddresses]) &&
    !(await isRecordedMember())
  ) {
    const recordedAddresses = [...backedUpAddresses].join(', ');
    // If etcdctl's environment variables are ignored, the default endpoint is used. If the default endpoint does not belong to the
    // backed-up cluster either, the user must specify --endpoints.
    if (!ENDPOINTS_DEFAULT.some((endpoint) => backedUpAddresses.has(addressOf(endpoint)))) {
      throw otherClusterError(clusterName, recordedAddresses);
    }
    const reason = {
      en: `the repository ${clusterName} contains backups of the cluster at ${recordedAddresses}. To back up another cluster, use --endpoints`,
      zh: `仓库 ${clusterName} 存放的是 ${recordedAddresses} 的备份；如需更换集群，请使用 --endpoints`,
    };
    return { used: {}, reason };
  }
  // The endpoints match. Certificates are dropped only if the cluster has so far been backed up without TLS.
  if (recorded === undefined || recorded.tls !== undefined) return { used: fromVariables, reason: NO_REASON };
  const used = Object.fromEntries(
    Object.entries(fromVariables).filter(([key]) => !TLS_KEYS.includes(key as ConnectionKey)),
  );
  const reason = {
    en: `${clusterName} has been backed up without TLS certificates so far. To connect to etcd with certificates, add --cacert, --cert and --key`,
    zh: `${clusterName} 此前未使用证书备份；如需使用，请给出 --cacert、--cert 与 --key`,
  };
  return { used, reason };
}

function otherClusterError(cluster: string, recordedAddresses: string): UsageError {
  return new UsageError([
    {
      message: {
        en: `ETCDCTL_ENDPOINTS names another cluster, but the repository ${cluster} contains backups of the cluster at ${recordedAddresses}`,
        zh: `ETCDCTL_ENDPOINTS 指向的集群与仓库 ${cluster} 中备份所属的集群（${recordedAddresses}）不同`,
      },
      remedy: {
        en: 'Select the cluster with --endpoints. To back up another cluster, give it its own --cluster-name.',
        zh: '请用 --endpoints 指明集群；若为另一集群，请使用单独的 --cluster-name。',
      },
    },
  ]);
}

async function repositoryExists(store: ObjectStore, cluster: string): Promise<boolean> {
  for await (const _ of store.list(clusterPrefix(cluster))) return true;
  return false;
}

function namesOf(keys: readonly string[]): string {
  return keys.map((key) => VARIABLES[key as ConnectionKey].name).join(', ');
}

function printNotice(line: string): void {
  writeStderr(`etcd-ops: ${line}\n`);
}
