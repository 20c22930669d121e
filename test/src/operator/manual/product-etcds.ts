/**
 * Stand-ins for the etcds that the Helm charts of other products install. They have the same names, environment variables, flags, mounts
 * and Secrets, but omit the fields that only a node reads. Sources: apache/apisix-helm-chart 2.14.0 (with Bitnami's etcd 12.0.18),
 * zilliztech/milvus-helm 5.0.19 (with Bitnami's etcd 8.12.0) and clastix/kamaji-etcd 0.17.0.
 */

/** By namespace: the StatefulSet, and its headless Service. */
export const ETCDS = {
  billing: { set: 'etcd', service: 'etcd' },
  shop: { set: 'etcd', service: 'etcd' },
  apisix: { set: 'apisix-etcd', service: 'apisix-etcd-headless' },
  milvus: { set: 'milvus-etcd', service: 'milvus-etcd-headless' },
  'kamaji-system': { set: 'kamaji-etcd', service: 'kamaji-etcd' },
} as const;
export type Namespace = keyof typeof ETCDS;

const POD = { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };

export function membersOf(namespace: Namespace): string[] {
  return [0, 1, 2].map((ordinal) => `${ETCDS[namespace].set}-${ordinal}`);
}

export function hostOf(namespace: Namespace, pod: string): string {
  return `${pod}.${ETCDS[namespace].service}.${namespace}.svc.cluster.local`;
}

/** Returns the etcd of Bitnami's chart, which is configured by environment variables and keeps its data in a subfolder of the volume. */
export function bitnamiEtcd(
  namespace: Namespace,
  container: { image: string; lifecycle?: object },
  more: object,
): object {
  const variables = {
    ETCD_DISASTER_RECOVERY: 'no',
    ETCD_NAME: '$(POD)',
    ETCD_DATA_DIR: '/bitnami/etcd/data',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_ADVERTISE_CLIENT_URLS: `http://${hostOf(namespace, '$(POD)')}:2379,http://${ETCDS[namespace].set}.${namespace}.svc.cluster.local:2379`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${hostOf(namespace, '$(POD)')}:2380`,
    ETCD_INITIAL_CLUSTER: initialCluster(namespace, 'http'),
    ETCD_INITIAL_CLUSTER_TOKEN: 'etcd-cluster-k8s',
    ...more,
  };
  const env = [POD, ...Object.entries(variables).map(([name, value]) => ({ name, value }))];
  const etcd = { ...container, name: 'etcd', env, volumeMounts: [{ name: 'data', mountPath: '/bitnami/etcd' }] };
  return statefulSet(namespace, 'Parallel', { securityContext: { fsGroup: 1001 }, containers: [etcd] });
}

/** Kamaji's chart sets flags, demands certificates, starts one member after the other, and has the data in the root of the volume. */
export function tlsEtcd(namespace: Namespace, secretName: string, labels: object = {}): object {
  const own = `https://${hostOf(namespace, '$(POD)')}`;
  const command = [
    ...['etcd', '--name=$(POD)', '--data-dir=/var/run/etcd', `--initial-cluster=${initialCluster(namespace, 'https')}`],
    ...['--listen-client-urls=https://0.0.0.0:2379', `--advertise-client-urls=${own}:2379`],
    ...['--listen-peer-urls=https://0.0.0.0:2380', `--initial-advertise-peer-urls=${own}:2380`],
    ...Object.entries({ '': 'server', 'peer-': 'peer' }).flatMap(([side, file]) => [
      `--${side}client-cert-auth=true`,
      `--${side}trusted-ca-file=/etc/etcd/pki/ca.crt`,
      `--${side}cert-file=/etc/etcd/pki/${file}.pem`,
      `--${side}key-file=/etc/etcd/pki/${file}-key.pem`,
    ]),
  ];
  const volumeMounts = [
    { name: 'data', mountPath: '/var/run/etcd' },
    { name: 'certs', mountPath: '/etc/etcd/pki' },
  ];
  const etcd = { name: 'etcd', image: 'quay.io/coreos/etcd:v3.6.12', command, env: [POD], volumeMounts };
  const pod = { containers: [etcd], volumes: [{ name: 'certs', secret: { secretName } }] };
  return statefulSet(namespace, 'OrderedReady', pod, labels);
}

function initialCluster(namespace: Namespace, scheme: string): string {
  return membersOf(namespace)
    .map((pod) => `${pod}=${scheme}://${hostOf(namespace, pod)}:2380`)
    .join();
}

function statefulSet(namespace: Namespace, podManagementPolicy: string, pod: object, labels: object = {}): object {
  const { set: name, service: serviceName } = ETCDS[namespace];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, labels },
    spec: {
      replicas: 3,
      serviceName,
      podManagementPolicy,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: pod },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  };
}
