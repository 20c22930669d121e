import { isIP } from 'node:net';
import { addressOf, withoutIpv4Brackets } from '@etcd-ops/core/addresses';
import { conditionIn } from '../control/conditions.ts';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import type { OperatorSettings } from '../settings.ts';
import { ConditionError } from './refusal.ts';

export interface EndpointRules extends Pick<OperatorSettings, 'operatorNamespace' | 'operatorOutsideEndpoints'> {
  hasNamespace: (name: string) => Promise<boolean>;
  /** The endpoints, as host and port, that stay allowed while `operatorOutsideEndpoints` is not set. */
  acceptedAddresses?: readonly string[];
}

/**
 * Returns the rules for an EtcdBackup whose endpoints the operator may have accepted before. Earlier versions allowed outside endpoints by
 * default, and an upgrade must not stop those backups. Only an explicit setting revokes them.
 */
export function withAcceptedEndpoints<Rules extends EndpointRules>(
  rules: Rules,
  { metadata, spec, status }: EtcdBackup,
  registered: readonly string[] = [],
): Rules {
  const accepted = conditionIn(status, 'Accepted');
  // The status is the only evidence after NATS has lost its data. Tenants cannot write it.
  const isSpecAccepted = accepted?.reason === 'Registered' && accepted.observedGeneration === metadata.generation;
  const endpoints = [...registered, ...(isSpecAccepted ? (spec.etcd.endpoints ?? []) : [])];
  return { ...rules, acceptedAddresses: endpoints.map(addressOf) };
}

/** Captures the namespace in `<service>.<namespace>.svc`, which may have a pod name before it and the cluster domain after it. */
const NAMESPACE_IN_HOST = /\.([^.]+)(?=\.(?:svc|pod)(?:\.|$))/g;
const SERVICE_SUFFIX = /\.svc(?:\.cluster\.local\.?)?$/;
/**
 * The maximum number of DNS labels in a short host name that may refer to a Service. A pod's DNS search domains complete such names. The
 * longest form is `<port>.<protocol>.<service>.<namespace>` ("Kubernetes DNS-Based Service Discovery", 1.1.0).
 */
const COMPLETED_LABELS_MAX = 4;

/**
 * Resolves and checks the etcd endpoints of an EtcdBackup. The check is needed because the etcd-ops services run in a different namespace
 * than the EtcdBackup. They can therefore connect to hosts that the author of the EtcdBackup is not allowed to access.
 */
export async function resolveEndpoints(
  { metadata: { namespace }, spec: { etcd } }: EtcdBackup,
  rules: EndpointRules,
): Promise<string[]> {
  const { service, endpoints = [], tls } = etcd;
  const scheme = tls === undefined ? 'http' : 'https';
  if (service !== undefined) return [`${scheme}://${service.name}.${namespace}.svc:${service.port}`];
  const urls = endpoints.map(withoutIpv4Brackets).map((endpoint) => {
    const withScheme = endpoint.includes('://') ? endpoint : `${scheme}://${endpoint}`;
    const url = URL.parse(withScheme);
    if (url === null) throw new ConditionError('InvalidSpec', `etcd.endpoints: ${endpoint} is not host:port`);
    if (tls !== undefined && url.protocol === 'http:') {
      throw new ConditionError('InvalidSpec', `etcd.endpoints: ${endpoint} would not use the certificates of etcd.tls`);
    }
    return withScheme;
  });
  await checkEndpoints(urls, namespace, rules);
  return urls;
}

/** Throws a ConditionError for a URL that an EtcdBackup in this namespace is not allowed to use. */
export async function checkEndpoints(urls: readonly string[], namespace: string, rules: EndpointRules): Promise<void> {
  if (namespace === rules.operatorNamespace) return;
  for (const url of urls) {
    const { operatorOutsideEndpoints = rules.acceptedAddresses?.includes(addressOf(url)) } = rules;
    await checkHost(new URL(url).hostname, namespace, { ...rules, operatorOutsideEndpoints });
  }
}

/**
 * Refuses a host that the endpoint rules forbid for this namespace. Unless a host ends with a dot, a pod's resolver first appends its
 * search domains, `<own namespace>.svc` and `svc`. So `etcd.team-b` would reach a Service of the namespace `team-b`.
 */
async function checkHost(host: string, namespace: string, rules: EndpointRules): Promise<void> {
  const refuse = (why: string) => new ConditionError('EndpointNotAllowed', `etcd.endpoints: ${host} ${why}`);
  const namespaces = [...host.matchAll(NAMESPACE_IN_HOST)].map(([, name]) => name);
  if (namespaces.some((name) => name !== namespace)) {
    throw refuse('is in another namespace. An EtcdBackup may not back up an etcd in another namespace.');
  }
  const isService = namespaces.length > 0 && SERVICE_SUFFIX.test(host);
  // An IPv6 address comes in square brackets.
  const isAddress = isIP(host.replaceAll(/[[\]]/g, '')) !== 0 || host === 'localhost';
  const labels = host.split('.');
  const lastLabel = labels.at(-1)!;
  const remedy = `Write <service>.${namespace}.svc, or end an external host name with a dot.`;
  if (!isAddress && labels.length <= 2) {
    throw refuse(
      `is a short name. The etcd-ops pods would resolve it in their own namespace, and not in the namespace of this EtcdBackup. ${remedy}`,
    );
  }
  // The last label is empty if the host ends with a dot.
  const mayBeCompleted = !isAddress && !isService && lastLabel !== '' && labels.length <= COMPLETED_LABELS_MAX;
  if (mayBeCompleted && lastLabel !== namespace && (await rules.hasNamespace(lastLabel))) {
    throw refuse(`would be looked up in the namespace ${lastLabel}. ${remedy}`);
  }
  if (rules.operatorOutsideEndpoints !== true && !isService) {
    throw refuse(
      `is not a Service in this namespace, and this installation allows no other endpoints. Write <service>.${namespace}.svc, or ask your administrator to set the Helm value operator.outsideEndpoints.`,
    );
  }
}
