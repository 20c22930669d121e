import { ETCD_IMAGE } from '../deploy/pinned-images.ts';

const PKI = '/etc/etcd/pki';

export interface TenantEtcd {
  namespace: string;
  name: string;
  replicas: number;
  /** With `ca.crt`, `tls.crt` and `tls.key`, for the members and for etcdctl in their pods. Without it, there is no TLS. */
  tlsSecret?: string;
  podManagementPolicy?: 'Parallel' | 'OrderedReady';
  /** Additional environment variables for the container. */
  variables?: Record<string, string>;
  memory?: string;
  storage?: string;
}

export function memberHosts({ namespace, name, replicas }: TenantEtcd): string[] {
  return Array.from({ length: replicas }, (_, index) => `${name}-${index}.${name}.${namespace}.svc.cluster.local`);
}

/** Returns the Service and the StatefulSet of an etcd whose members are ready only with a quorum. The level `restricted` admits them. */
export function tenantEtcd(etcd: TenantEtcd): object[] {
  const { namespace, name, replicas, tlsSecret, podManagementPolicy = 'Parallel', variables } = etcd;
  const scheme = tlsSecret === undefined ? 'http' : 'https';
  const own = `$(POD).${name}.${namespace}.svc.cluster.local`;
  const tls = tlsSecret && {
    ETCD_CLIENT_CERT_AUTH: 'true',
    ETCD_TRUSTED_CA_FILE: `${PKI}/ca.crt`,
    ETCD_CERT_FILE: `${PKI}/tls.crt`,
    ETCD_KEY_FILE: `${PKI}/tls.key`,
    ETCDCTL_ENDPOINTS: 'https://127.0.0.1:2379',
    ETCDCTL_CACERT: `${PKI}/ca.crt`,
    ETCDCTL_CERT: `${PKI}/tls.crt`,
    ETCDCTL_KEY: `${PKI}/tls.key`,
  };
  const settings = {
    ETCD_NAME: '$(POD)',
    ETCD_DATA_DIR: '/var/lib/etcd/data',
    ETCD_LISTEN_CLIENT_URLS: `${scheme}://0.0.0.0:2379`,
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_LISTEN_METRICS_URLS: 'http://0.0.0.0:2381',
    ETCD_ADVERTISE_CLIENT_URLS: `${scheme}://${own}:2379`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${own}:2380`,
    ETCD_INITIAL_CLUSTER: memberHosts(etcd)
      .map((host) => `${host.split('.')[0]}=http://${host}:2380`)
      .join(),
    ETCD_BCRYPT_COST: '4',
    ...tls,
    ...variables,
  };
  const container = {
    name: 'etcd',
    image: ETCD_IMAGE,
    command: ['etcd'],
    env: [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ...Object.entries(settings).map(([key, value]) => ({ name: key, value })),
    ],
    readinessProbe: { httpGet: { path: '/readyz', port: 2381 }, periodSeconds: 5, timeoutSeconds: 5 },
    resources: { requests: { cpu: '10m', memory: '64Mi' }, limits: { memory: etcd.memory ?? '512Mi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'data', mountPath: '/var/lib/etcd' },
      ...(tlsSecret === undefined ? [] : [{ name: 'pki', mountPath: PKI }]),
    ],
  };
  const pod = {
    enableServiceLinks: false,
    securityContext: { runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: tlsSecret === undefined ? [] : [{ name: 'pki', secret: { secretName: tlsSecret } }],
  };
  const labels = { app: name };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: etcd.storage ?? '1Gi' } } };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels, ports: [{ port: 2379 }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name },
      spec: {
        replicas,
        serviceName: name,
        podManagementPolicy,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      },
    },
  ];
}

/** Returns a tenant's limits. One CPU is both the default and the maximum limit of a container, and the quota allows `pods` pods. */
export function tenantLimits(namespace: string, pods: number): object[] {
  const metadata = { name: 'tenant', namespace };
  return [
    { apiVersion: 'v1', kind: 'LimitRange', metadata, spec: { limits: [{ type: 'Container', max: { cpu: '1' } }] } },
    {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata,
      spec: { hard: { 'limits.cpu': String(pods), 'limits.memory': '16Gi' } },
    },
  ];
}

/** Lets the pods of a namespace reach only each other and DNS. Those with the label `egress: etcd-ops` also reach the operator. */
export function closedEgress(): object[] {
  const inNamespace = (name: string) => [
    { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } },
  ];
  const policy = (name: string, podSelector: object, egress: object[]) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name },
    spec: { podSelector, policyTypes: ['Egress'], egress },
  });
  return [
    policy('closed', {}, [{ to: [{ podSelector: {} }] }, { to: inNamespace('kube-system') }]),
    policy('to-operator', { matchLabels: { egress: 'etcd-ops' } }, [
      { to: inNamespace('etcd-ops'), ports: [{ port: 9443 }] },
    ]),
  ];
}
