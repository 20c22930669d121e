import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { parseEndpoint, type EtcdAccess, type MemberInfo } from '@etcd-ops/etcd-client';

/**
 * Returns the advertised URLs that are safe to use from this host. Loopback URLs are excluded, because they refer to the member's own host.
 * Plain-text URLs are excluded if the cluster uses TLS, because they would reveal the password. As an exception, loopback or plain-text
 * URLs are allowed if a configured endpoint is also loopback or plain text.
 */
export function usableUrls(advertised: readonly string[], { endpoints, tls }: EtcdAccess): string[] {
  const mayBePlain = endpoints.some((endpoint) => !parseEndpoint(endpoint, tls).secure);
  return urlsFromHere(advertised, endpoints).filter((url) => mayBePlain || url.startsWith('https://'));
}

/**
 * Filters member URLs that were read from the backups. An attacker who can write to the bucket could add an address there to collect etcd's
 * password. So if a password is configured, only two kinds of URL are kept: loopback URLs, and URLs of servers that the given CA verifies.
 */
export function trustedUrls(recorded: readonly string[], access: EtcdAccess): string[] {
  const { auth, maintenanceAuth, tls } = access;
  const isVerified = tls?.caFile !== undefined && tls.insecureSkipVerify !== true;
  return usableUrls(recorded, access).filter(
    (url) => (auth ?? maintenanceAuth) === undefined || dialsOwnHost(url) || (isVerified && url.startsWith('https://')),
  );
}

/** Returns the valid URLs. Loopback URLs are left out, unless a given endpoint shows that etcd runs on this host. */
export function urlsFromHere(advertised: readonly string[], given: readonly string[]): string[] {
  const mayBeLocal = given.some(dialsOwnHost);
  return (
    advertised
      .map(plainEndpoint)
      // The pattern accepts only a scheme, a host and a port.
      .filter((url) => /^https?:\/\/[^/@?#]+$/.test(url) && URL.canParse(url) && (mayBeLocal || !dialsOwnHost(url)))
  );
}

/** Returns the client URLs that no other member advertises. A URL that several members advertise is a load balancer or etcd's default. */
export function ownClientUrls(member: MemberInfo, all: readonly MemberInfo[]): string[] {
  const others = all.filter(({ id }) => id !== member.id).flatMap(({ clientUrls }) => clientUrls.map(plainEndpoint));
  return member.clientUrls.map(plainEndpoint).filter((url) => !others.includes(url));
}

/** Returns whether the endpoint is one of the URLs. The endpoint may be given without a scheme. */
export function isAmong(endpoint: string, urls: readonly string[]): boolean {
  const plain = plainEndpoint(endpoint);
  return urls.map(plainEndpoint).some((url) => url === plain || url.endsWith(`://${plain}`));
}

/** Removes trailing slashes and converts to lower case, so that two spellings of an endpoint compare equal. */
export function plainEndpoint(url: string): string {
  return url.replace(/(?<!\/)\/+$/, '').toLowerCase();
}

export function sharesPeerUrl(one: Pick<MemberInfo, 'peerUrls'>, other: Pick<MemberInfo, 'peerUrls'>): boolean {
  return one.peerUrls.some((url) => isAmong(url, other.peerUrls));
}
