import { basename } from 'node:path';
import { pointedAtEtcd } from '@etcd-ops/actions/verify';
import { UsageError } from '@etcd-ops/texts';
import { beforeDashes } from '../options/read-arguments.ts';
import { PAST_VARIABLES } from './past-target.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

interface Client {
  api: 'kubernetes' | 'etcd';
  addressFlags: readonly string[];
}

const KUBECTL: Client = { api: 'kubernetes', addressFlags: ['--kubeconfig', '--server', '-s'] };

/** The supported client programs. Each entry has the API that the program uses, and the flags that would connect it to another cluster. */
export const CLIENTS: ReadonlyMap<string, Client> = new Map<string, Client>([
  ['kubectl', KUBECTL],
  ['oc', KUBECTL],
  ['helm', { api: 'kubernetes', addressFlags: ['--kubeconfig', '--kube-apiserver'] }],
  ['k9s', { api: 'kubernetes', addressFlags: ['--kubeconfig'] }],
  ['etcdctl', { api: 'etcd', addressFlags: ['--endpoints', '--discovery-srv'] }],
]);

/**
 * Matches the environment variables that select a cluster, its credentials or its Helm releases. In a pod, client-go falls back on
 * KUBERNETES_SERVICE_HOST. Sources: k8s.io/client-go/tools/clientcmd, and `helm help`.
 */
const KUBERNETES_VARIABLES = /^(?:KUBERNETES_(?:MASTER$|SERVICE_|PORT)|HELM_KUBE|HELM_DRIVER_SQL|ETCD_OPS_KUBE)/;

/**
 * Returns the API that a program uses. Returns undefined for shells, scripts and other programs, which may use both APIs.
 * @throws UsageError for a flag that selects another cluster, which can happen when a command is copied from a runbook.
 */
export function apiOfProgram([program = '', ...args]: readonly string[]): Client['api'] | undefined {
  const client = CLIENTS.get(basename(program));
  const names = new Set(beforeDashes(args).map((argument) => argument.split('=', 1)[0]));
  const flag = client?.addressFlags.find((name) => names.has(name));
  if (flag === undefined) return client?.api;
  throw new UsageError([
    {
      message: {
        en: `${flag} would connect ${program} to another cluster instead of the backed-up state`,
        zh: `${flag} 会使 ${program} 访问另一个集群，而不是备份中的状态`,
      },
      remedy: {
        en: `Omit ${flag} and the related certificate flags. etcd-ops passes the right address to the program.`,
        zh: `请去掉 ${flag} 及其证书参数：etcd-ops 会把地址告知该程序。`,
      },
    },
  ]);
}

/** The addresses of the temporary servers on which `etcd-ops at` serves a past state of the cluster. */
export interface MomentAddresses {
  kubeconfig: string;
  /**
   * The directory of a private discovery cache for kubectl. The usual cache is keyed by the server's address, so it would be stale if a
   * later `etcd-ops at` served another state on the same port.
   */
  cacheDirectory: string;
  etcd: Parameters<typeof pointedAtEtcd>[1];
  /** The timeout for etcdctl. It is set only if the temporary etcd starts on demand, when the first client connects. */
  etcdTimeout: string | undefined;
}

/** Returns an environment in which kubectl, Helm and etcdctl connect only to the temporary servers, and not to the live cluster. */
export function clientEnvironment(inherited: Environment, addresses: MomentAddresses): Environment {
  const { kubeconfig, cacheDirectory, etcd, etcdTimeout } = addresses;
  const isKept = ([name, value]: [string, string | undefined]): boolean =>
    !KUBERNETES_VARIABLES.test(name) && !(name === 'HELM_DRIVER' && value === 'sql') && !isClientFunction(name, value);
  return {
    ...pointedAtEtcd(Object.fromEntries(Object.entries(inherited).filter(isKept)), etcd),
    ...(etcdTimeout !== undefined && { ETCDCTL_DIAL_TIMEOUT: etcdTimeout, ETCDCTL_COMMAND_TIMEOUT: etcdTimeout }),
    [PAST_VARIABLES.endpoint]: etcd.endpoints[0],
    [PAST_VARIABLES.kubeconfig]: kubeconfig,
    KUBECONFIG: kubeconfig,
    KUBECACHEDIR: cacheDirectory,
    // Disable the user's kuberc file, because it can set default flags for kubectl, including --server.
    KUBERC: 'off',
  };
}

/** Matches the names of the environment variables that `clientEnvironment` removes, in the syntax of `sed -E`. */
export const REMOVED_NAMES = 'KUBERNETES_MASTER|KUBERNETES_SERVICE_|HELM_KUBE|HELM_DRIVER_SQL|ETCDCTL_|ETCD_OPS_KUBE';

/** Matches the text of a shell alias or function that selects a cluster. The pattern is valid in JavaScript, awk, zsh and fish. */
export const NAMES_CLUSTER =
  '--(kubeconfig|kube-apiserver|server|endpoints|discovery-srv)[= ]|(KUBECONFIG|ETCDCTL_ENDPOINTS)=';

/** Detects a bash function that wraps a client or selects a cluster. bash exports functions as `BASH_FUNC_*` environment variables. */
function isClientFunction(variable: string, body = ''): boolean {
  const name = /^BASH_FUNC_(.+)%%$/.exec(variable)?.[1];
  return name !== undefined && (CLIENTS.has(name) || new RegExp(NAMES_CLUSTER).test(body));
}
