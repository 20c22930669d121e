import { age, firstOf, joined, labels, NONE, selector, text, UNSET, wide, type Columns } from './cells.ts';
import type { Fields } from './fields.ts';

const HOSTS_SHOWN_MAX = 3;

/** The columns that `kubectl get` shows for networking kinds. */
export const NETWORK_COLUMNS: Readonly<Record<string, Columns>> = {
  Service: {
    Type: text('spec.type'),
    'Cluster-IP': text('spec.clusterIP', NONE),
    'External-IP': (service) => {
      const [type, externalIps] = [service.text('spec.type'), service.texts('spec.externalIPs')];
      if (type === 'ExternalName') return service.text('spec.externalName');
      if (type !== 'LoadBalancer') return externalIps.join(',') || NONE;
      return [...balancerAddresses(service), ...externalIps].join(',') || '<pending>';
    },
    'Port(s)': (service) => service.list('spec.ports').map(describePort).join(',') || NONE,
    Age: age,
    Selector: wide(labels('spec.selector')),
  },
  Endpoints: {
    Endpoints: (endpoints) =>
      endpoints.has('subsets') ? firstOf(endpoints.list('subsets').flatMap(addressesOf)) : NONE,
    Age: age,
  },
  EndpointSlice: {
    AddressType: text('addressType'),
    Ports: (slice) =>
      firstOf(slice.list('ports').map((port) => port.text(port.has('port') ? 'port' : 'name'))) || UNSET,
    Endpoints: (slice) => firstOf(slice.list('endpoints').flatMap((one) => one.texts('addresses'))) || UNSET,
    Age: age,
  },
  Ingress: {
    Class: text('spec.ingressClassName', NONE),
    Hosts: describeHosts,
    Address: (ingress) => balancerAddresses(ingress).join(','),
    Ports: (ingress) => (ingress.has('spec.tls') ? '80, 443' : '80'),
    Age: age,
  },
  IngressClass: {
    Controller: text('spec.controller'),
    Parameters: (object) => {
      const target = object.at('spec.parameters');
      return target.has() ? `${dotted(target.text('kind'), target.text('apiGroup'))}/${target.text('name')}` : NONE;
    },
    Age: age,
  },
  NetworkPolicy: { 'Pod-Selector': selector('spec.podSelector'), Age: age },
  ServiceCIDR: { CIDRs: joined('spec.cidrs'), Age: age },
  IPAddress: {
    ParentRef: (address) => {
      const parent = address.at('spec.parentRef');
      const resource = dotted(parent.text('resource'), parent.text('group')).toLowerCase();
      return [resource, parent.text('namespace'), parent.text('name')].filter(Boolean).join('/') || NONE;
    },
  },
};

function dotted(name: string, group: string): string {
  return group === '' ? name : `${name}.${group}`;
}

function describePort(port: Fields): string {
  const nodePort = port.number('nodePort') > 0 ? `:${port.number('nodePort')}` : '';
  return `${port.number('port')}${nodePort}/${port.text('protocol')}`;
}

function balancerAddresses(object: Fields): string[] {
  const addresses = object.list('status.loadBalancer.ingress').map((one) => one.text('ip') || one.text('hostname'));
  return [...new Set(addresses)].filter(Boolean).sort();
}

function addressesOf(subset: Fields): string[] {
  const [ips, ports] = [subset.texts('addresses', 'ip'), subset.texts('ports', 'port')];
  if (ports.length === 0) return ips;
  return ports.flatMap((port) => ips.map((ip) => `${ip.includes(':') ? `[${ip}]` : ip}:${port}`));
}

/** Lists the hosts of an Ingress. As in the API server, "+ N more" also counts rules without a host. */
function describeHosts(ingress: Fields): string {
  const hosts = ingress.texts('spec.rules', 'host');
  const shown = hosts.filter(Boolean).slice(0, HOSTS_SHOWN_MAX);
  // The API server cuts the list short if any rule follows the last host that it shows.
  const hasMore = hosts.slice(0, -1).filter(Boolean).length >= HOSTS_SHOWN_MAX;
  return hasMore ? `${shown.join(',')} + ${hosts.length - HOSTS_SHOWN_MAX} more...` : shown.join(',') || '*';
}
