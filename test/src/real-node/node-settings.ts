import { CGROUP, CRI_SOCKET, NODE_ADDRESS, NODE_ENVIRONMENT, NODE_NAME, OWN_FOLDER } from './node-host.ts';
import { controlPlaneEtcdVersion, PAUSE_IMAGE } from './node-images.ts';
import { findCniFolder, kubernetesVersion, versionOf } from './node-programs.ts';

export const POD_NETWORK = '10.244.0.0/24';
export const POD_BRIDGE = 'cni0';
/** The default folder is below /usr, which the node shares with the machine. */
const VOLUME_PLUGINS = '/var/lib/volume-plugins';
/** Reduced CPU requests. With kubeadm's defaults, the chart and an etcd would not fit on a node with two CPUs. */
const CPU_REQUESTS = {
  etcd: '50m',
  'kube-apiserver': '100m',
  'kube-controller-manager': '20m',
  'kube-scheduler': '10m',
};

/** Returns the files of the node's programs by their path below `OWN_FOLDER`. */
export function nodeSettings(): Record<string, string> {
  const container = (name: string, cpu: string) => ({ containers: [{ name, resources: { requests: { cpu } } }] });
  const patches = Object.entries(CPU_REQUESTS).map(([name, cpu]): [string, string] => [
    `patches/${name}.json`,
    JSON.stringify({ spec: container(name, cpu) }),
  ]);
  return {
    'containerd.toml': containerdSettings(findCniFolder()!, `${OWN_FOLDER}/cni`),
    'kubeadm.yaml': kubeadmSettings()
      .map((document) => JSON.stringify(document))
      .join('\n---\n'),
    'kube-proxy.yaml': JSON.stringify(KUBE_PROXY),
    ...Object.fromEntries(patches),
    'patches/corednsdeployment.json': JSON.stringify({
      spec: { replicas: 1, template: { spec: container('coredns', '20m') } },
    }),
  };
}

export function containerdSettings(cniPrograms: string, cniSettings: string): string {
  return `version = 2
# This plugin writes below /opt, which the node shares with the machine.
disabled_plugins = ["io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE_IMAGE}"
# A lower OOM score needs CAP_SYS_RESOURCE, and a profile of AppArmor would stay in the kernel.
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "${cniPrograms}", conf_dir = "${cniSettings}" }
`;
}

function kubeadmSettings(): object[] {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  // Disable leader election, because on a busy machine a leader would lose its lease and exit.
  const alone = { name: 'leader-elect', value: 'false' };
  return [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: NODE_ADDRESS },
      nodeRegistration: {
        name: NODE_NAME,
        criSocket: CRI_SOCKET,
        taints: [],
        // The preflight checks require a service manager, a minimum number of CPUs and the kernel's configuration.
        ignorePreflightErrors: ['all'],
        imagePullPolicy: 'Never',
      },
      patches: { directory: `${OWN_FOLDER}/patches` },
      // kube-proxy runs as a process, because its pod is privileged and needs an image with iptables.
      skipPhases: ['addon/kube-proxy'],
      timeouts: { controlPlaneComponentHealthCheck: '10m', kubeletHealthCheck: '10m', kubernetesAPICall: '5m' },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: `v${kubernetesVersion()}`,
      etcd: { local: { imageTag: `${controlPlaneEtcdVersion()}-0` } },
      dns: { imageTag: `v${versionOf('coredns')}` },
      controllerManager: { extraArgs: [alone, { name: 'flex-volume-plugin-dir', value: VOLUME_PLUGINS }] },
      scheduler: { extraArgs: [alone] },
    },
    { ...KUBELET_SETTINGS, cgroupRoot: `/${CGROUP}`, volumePluginDir: VOLUME_PLUGINS },
  ];
}

export const KUBELET_SETTINGS = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  cgroupDriver: 'cgroupfs',
  failCgroupV1: false,
  failSwapOn: false,
  resolvConf: '/etc/resolv.conf',
  // The defaults of these two need CAP_SYS_RESOURCE.
  oomScoreAdj: 0,
  maxOpenFiles: 4096,
  // The disk is the machine's, and an image that was removed cannot be pulled again.
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '500Mi', 'imagefs.available': '500Mi' },
};

const KUBE_PROXY = {
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  clientConnection: { kubeconfig: NODE_ENVIRONMENT.KUBECONFIG },
  clusterCIDR: POD_NETWORK,
  oomScoreAdj: 0,
  // Zero leaves the limits of the machine's connection tracking as they are.
  conntrack: { maxPerCore: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
};

export const POD_NETWORK_SETTINGS = {
  cniVersion: '0.4.0',
  name: 'pods',
  plugins: [
    {
      type: 'bridge',
      bridge: POD_BRIDGE,
      isDefaultGateway: true,
      hairpinMode: true,
      ipam: { type: 'host-local', subnet: POD_NETWORK },
    },
  ],
};

/** kubeadm's own file needs a newer CoreDNS, and a server to forward to. Here no name exists outside the cluster. */
const COREFILE = `cluster.local:53 in-addr.arpa:53 {
  health
  ready
  kubernetes cluster.local in-addr.arpa
}
.:53 {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;

/** Each volume serves one claim, and its size is not enforced. */
export const VOLUME_FOLDERS = Array.from({ length: 40 }, (_, index) => `/var/volumes/local-${index}`);

/** Returns the objects that the cluster gets after `kubeadm init`. */
export function clusterObjects(): object[] {
  return [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'coredns', namespace: 'kube-system' },
      data: { Corefile: COREFILE },
    },
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'local', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
    },
    ...VOLUME_FOLDERS.map((path) => localVolume(path)),
  ];
}

/** The kubelet applies fsGroup to a volume of the type `local`, but not to a `hostPath`. */
export function localVolume(path: string, spec?: object): object {
  const onThisNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_NAME] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: path.split('/').at(-1) },
    spec: {
      storageClassName: 'local',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '100Gi' },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onThisNode] }] } },
      ...spec,
    },
  };
}
