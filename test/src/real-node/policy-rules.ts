import { POD_BRIDGE, POD_NETWORK } from './node-settings.ts';

interface Metadata {
  name: string;
  namespace?: string;
  labels?: Record<string, string>;
}

interface Selector {
  matchLabels?: Record<string, string>;
  matchExpressions?: { key: string; operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist'; values?: string[] }[];
}

interface Peer {
  ipBlock?: { cidr: string; except?: string[] };
  namespaceSelector?: Selector;
  podSelector?: Selector;
}

interface Port {
  protocol?: string;
  port?: number | string;
  endPort?: number;
}

export interface Pod {
  metadata: Metadata;
  spec: { hostNetwork?: boolean; containers: { ports?: { name?: string; containerPort: number }[] }[] };
  status: { phase: string; podIP?: string };
}

export interface NetworkPolicy {
  metadata: Metadata;
  spec: {
    podSelector: Selector;
    policyTypes: string[];
    ingress?: { from?: Peer[]; ports?: Port[] }[];
    egress?: { to?: Peer[]; ports?: Port[] }[];
  };
}

export interface ClusterNetwork {
  pods: Pod[];
  namespaces: { metadata: Metadata }[];
  policies: NetworkPolicy[];
}

const DIRECTIONS = [
  { type: 'Egress', own: '-s', other: '-d' },
  { type: 'Ingress', own: '-d', other: '-s' },
] as const;

/**
 * Translates network policies into input for `iptables-restore`. A packet must pass the chain of its sender and that of its receiver, each
 * of which returns what it allows. A pod whose address the API server does not know yet gets no traffic, so that a short Job cannot slip
 * through. The node itself reaches every pod, as the kubelet's probes must.
 *
 * The rules are in the table `mangle`, which neither the kubelet nor kube-proxy needs, at hooks where a Service's address is already that of
 * its pod.
 */
export function policyRules(network: ClusterNetwork): string {
  const pods = network.pods.filter(
    ({ spec, status }) =>
      status.podIP !== undefined && spec.hostNetwork !== true && ['Pending', 'Running'].includes(status.phase),
  );
  const rules = DIRECTIONS.flatMap(({ type, own, other }) => [
    `-A ${type} -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN`,
    ...pods.flatMap((pod) =>
      allowedTraffic(pod, { type, other, network: { ...network, pods } }).map(
        (match) => `-A ${type} ${own} ${pod.status.podIP} ${match} -j RETURN`,
      ),
    ),
    `-A ${type} ${own} ${POD_NETWORK} -j DROP`,
  ]);
  const hooks = ['-A FORWARD -j Egress', '-A FORWARD -j Ingress', `-A INPUT -i ${POD_BRIDGE} -j Egress`];
  const lines = ['*mangle', ':Egress -', ':Ingress -', ...hooks, ...rules, 'COMMIT', ''];
  return lines.join('\n').replaceAll(/ +/g, ' ');
}

/** Returns one match of iptables for each kind of traffic that the pod may have in this direction. An empty one matches everything. */
function allowedTraffic(
  pod: Pod,
  { type, other, network }: { type: 'Egress' | 'Ingress'; other: string; network: ClusterNetwork },
): string[] {
  const policies = network.policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === pod.metadata.namespace &&
      spec.policyTypes.includes(type) &&
      selects(spec.podSelector, pod.metadata),
  );
  if (policies.length === 0) return [''];
  const rules = policies.flatMap(({ spec }) =>
    type === 'Egress'
      ? (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }))
      : (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports })),
  );
  return rules.flatMap(({ peers = [], ports = [] }) => {
    const ends =
      peers.length === 0
        ? [{ match: '' }, ...(type === 'Egress' && ports.some(isNamed) ? podEnds(network.pods, other) : [])]
        : peers.flatMap((peer) => endsOf(peer, { namespace: pod.metadata.namespace, other, network }));
    return ends.flatMap((end: End) =>
      portMatches(ports, type === 'Egress' ? end.pod : pod).map((port) => `${end.match} ${port}`),
    );
  });
}

/** The other end of a connection. */
interface End {
  match: string;
  pod?: Pod;
}

function endsOf(
  { ipBlock, namespaceSelector, podSelector = {} }: Peer,
  { namespace, other, network }: { namespace: string | undefined; other: string; network: ClusterNetwork },
): End[] {
  if (ipBlock !== undefined) {
    const range = other === '-d' ? '--dst-range' : '--src-range';
    const exceptions = (ipBlock.except ?? []).map((block) => `-m iprange ! ${range} ${rangeOf(block)}`);
    // The node has no IPv6.
    return ipBlock.cidr.includes(':') ? [] : [{ match: [other, ipBlock.cidr, ...exceptions].join(' ') }];
  }
  const namespaces =
    namespaceSelector === undefined
      ? [namespace]
      : network.namespaces.filter((one) => selects(namespaceSelector, one.metadata)).map((one) => one.metadata.name);
  const chosen = network.pods.filter(
    ({ metadata }) => namespaces.includes(metadata.namespace) && selects(podSelector, metadata),
  );
  return podEnds(chosen, other);
}

function podEnds(pods: readonly Pod[], other: string): End[] {
  return pods.map((pod) => ({ match: `${other} ${pod.status.podIP}`, pod }));
}

function isNamed({ port }: Port): boolean {
  return typeof port === 'string';
}

/** The name of a port means the number that the receiving pod gives it. */
function portMatches(ports: readonly Port[], receiver: Pod | undefined): string[] {
  if (ports.length === 0) return [''];
  const declared = receiver?.spec.containers.flatMap((container) => container.ports ?? []) ?? [];
  return ports.flatMap(({ protocol = 'TCP', port, endPort }) => {
    if (port === undefined) return `-p ${protocol}`;
    const number = typeof port === 'number' ? port : declared.find(({ name }) => name === port)?.containerPort;
    return number === undefined ? [] : `-p ${protocol} --dport ${number}:${endPort ?? number}`;
  });
}

function rangeOf(block: string): string {
  const [address = '', bits] = block.split('/');
  const size = 2 ** (32 - Number(bits));
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = number - (number % size);
  const dotted = (value: number): string => [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');
  return `${dotted(first)}-${dotted(first + size - 1)}`;
}

function selects({ matchLabels = {}, matchExpressions = [] }: Selector, { labels = {} }: Metadata): boolean {
  const required = Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...required, ...matchExpressions].every(({ key, operator, values = [] }) => {
    const label = labels[key];
    const isFound = label !== undefined && (operator.endsWith('In') ? values.includes(label) : true);
    return isFound === (operator === 'In' || operator === 'Exists');
  });
}
