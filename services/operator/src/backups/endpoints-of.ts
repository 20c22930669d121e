import { isIP } from 'node:net';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import type { OperatorSettings } from '../settings.ts';
import { Refusal } from './refusal.ts';

type Rules = Pick<OperatorSettings, 'operatorNamespace' | 'operatorOutsideEndpoints'>;

/** `<service>.<namespace>.svc`, also with a pod before it and the domain of the cluster after it. */
const IN_CLUSTER = /\.([^.]+)\.(?:svc|pod)(\..*)?$/;
const USUAL_DOMAINS = new Set([undefined, '.cluster.local', '.cluster.local.']);

/**
 * Returns the endpoints as the services reach them. Those run in another namespace, and may reach more than the author of the resource.
 * @throws Refusal
 */
export function endpointsOf({ metadata: { namespace }, spec: { etcd } }: EtcdBackup, rules: Rules): string[] {
  const { service, endpoints = [], tls } = etcd;
  const scheme = tls === undefined ? 'http' : 'https';
  if (service !== undefined) return [`${scheme}://${service.name}.${namespace}.svc:${service.port}`];
  return endpoints.map((endpoint) => {
    const written = endpoint.includes('://') ? endpoint : `${scheme}://${endpoint}`;
    const url = URL.parse(written);
    if (url === null) throw new Refusal('InvalidSpec', `etcd.endpoints: ${endpoint} is not host:port`);
    if (tls !== undefined && url.protocol === 'http:') {
      throw new Refusal('InvalidSpec', `etcd.endpoints: ${endpoint} would not use the certificates of etcd.tls`);
    }
    if (namespace !== rules.operatorNamespace) checkHost(url.hostname, namespace, rules);
    return written;
  });
}

function checkHost(host: string, namespace: string, { operatorOutsideEndpoints }: Rules): void {
  const refuse = (why: string) => new Refusal('EndpointNotAllowed', `etcd.endpoints: ${host} ${why}`);
  const [, hostNamespace, domain] = IN_CLUSTER.exec(host) ?? [];
  if (hostNamespace !== undefined && hostNamespace !== namespace) throw refuse('is in another namespace.');
  const isAddress = isIP(host.replaceAll(/[[\]]/g, '')) !== 0;
  // The resolver of a pod tries `<name>.<own namespace>.svc` and `<name>.svc` first.
  if (!isAddress && host !== 'localhost' && host.split('.').length <= 2) {
    throw refuse(
      `would be looked up from another namespace. Write <service>.${namespace}.svc, or end an outside name with a dot.`,
    );
  }
  if (
    !operatorOutsideEndpoints &&
    (hostNamespace === undefined || !USUAL_DOMAINS.has(domain) || !host.includes('.svc'))
  ) {
    throw refuse(
      `is not a Service of this namespace, and this installation allows no others. Write <service>.${namespace}.svc.`,
    );
  }
}
