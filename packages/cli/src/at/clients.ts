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

/** The programs whose API is known, with their flags that would outrank the environment. */
export const CLIENTS: ReadonlyMap<string, Client> = new Map<string, Client>([
  ['kubectl', KUBECTL],
  ['oc', KUBECTL],
  ['helm', { api: 'kubernetes', addressFlags: ['--kubeconfig', '--kube-apiserver'] }],
  ['k9s', { api: 'kubernetes', addressFlags: ['--kubeconfig'] }],
  ['etcdctl', { api: 'etcd', addressFlags: ['--endpoints', '--discovery-srv'] }],
]);

/**
 * Variables that name a cluster, its credentials or its releases. In a pod, client-go falls back on KUBERNETES_SERVICE_HOST. Sources:
 * k8s.io/client-go/tools/clientcmd, and `helm help`.
 */
const KUBERNETES_VARIABLES = /^(?:KUBERNETES_(?:MASTER$|SERVICE_|PORT)|HELM_KUBE|HELM_DRIVER_SQL|ETCD_OPS_KUBE)/;

/**
 * Returns the API that a program uses; undefined for shells, scripts and other programs, which may use both.
 * @throws UsageError for a flag that names another cluster, as a command that was copied from a runbook may have.
 */
export function apiOfProgram([program = '', ...args]: readonly string[]): Client['api'] | undefined {
  const client = CLIENTS.get(basename(program));
  const names = new Set(beforeDashes(args).map((argument) => argument.split('=', 1)[0]));
  const flag = client?.addressFlags.find((name) => names.has(name));
  if (flag === undefined) return client?.api;
  throw new UsageError([
    {
      message: {
        en: `${flag} would lead ${program} to another cluster instead of the past`,
        zh: `${flag} 会使 ${program} 访问另一个集群，而不是过去的时刻`,
      },
      remedy: {
        en: `Omit ${flag} and the flags of its certificates: etcd-ops gives the program the address.`,
        zh: `请去掉 ${flag} 及其证书参数：etcd-ops 会把地址告知该程序。`,
      },
    },
  ]);
}

/** How to reach the temporary servers on which `etcd-ops at` serves a moment, which is a past state of the cluster. */
export interface MomentAddresses {
  kubeconfig: string;
  /** kubectl keeps what it has discovered there, by address. Another moment may get the same port later. */
  cacheDirectory: string;
  etcd: Parameters<typeof pointedAtEtcd>[1];
  /** Set where etcd starts only when its first client connects. */
  etcdTimeout: string | undefined;
}

/** Returns an environment in which kubectl, Helm and etcdctl reach only those temporary servers, and not the live cluster. */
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
    // The user's preferences can give kubectl default flags, also --server.
    KUBERC: 'off',
  };
}

/** Matches the names that `clientEnvironment` removes, in the syntax of `sed -E`. */
export const REMOVED_NAMES = 'KUBERNETES_MASTER|KUBERNETES_SERVICE_|HELM_KUBE|HELM_DRIVER_SQL|ETCDCTL_|ETCD_OPS_KUBE';

/** Matches the text of an alias or function that names a cluster itself. It is valid for JavaScript, awk, zsh and fish. */
export const NAMES_CLUSTER =
  '--(kubeconfig|kube-apiserver|server|endpoints|discovery-srv)[= ]|(KUBECONFIG|ETCDCTL_ENDPOINTS)=';

/** Detects an exported bash function that wraps a client or names a cluster. bash passes such functions in `BASH_FUNC_*` variables. */
function isClientFunction(variable: string, body = ''): boolean {
  const name = /^BASH_FUNC_(.+)%%$/.exec(variable)?.[1];
  return name !== undefined && (CLIENTS.has(name) || new RegExp(NAMES_CLUSTER).test(body));
}
